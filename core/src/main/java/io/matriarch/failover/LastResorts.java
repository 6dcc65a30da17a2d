package io.matriarch.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Suspicion;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.Standing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members that are promoted only if no other is eligible. First come those with damaged pages, or on a host that
 * differs or is drained. Then those with a full disk, on which PostgreSQL exits when it is promoted. Last come the
 * candidates that have already failed during this suspicion.
 */
final class LastResorts {

    private LastResorts() {}

    /** The worst last. */
    static List<InstanceId> of(ClusterState state, Observations seen) {
        // The candidate of an aborted switchover is on no record, but may still hold the key.
        var holder = state.instances().keySet().stream()
                .filter(id -> seen.isHeldBy(id) && !triedInVain(state).contains(id))
                .filter(id -> state.leader()
                        .filter(leader ->
                                !leader.instance().equals(id) && leader.epoch().isBefore(seen.recordedEpoch()))
                        .isPresent());
        var tried = Stream.concat(holder, triedInVain(state).stream()).toList();
        var starved =
                state.instances().keySet().stream().filter(id -> !tried.contains(id) && Room.isSpent(seen.node(id)));
        var damaged = state.instances().keySet().stream()
                .filter(id -> !tried.contains(id)
                        && !Room.isSpent(seen.node(id))
                        && (pageDamage(seen, id).isPresent()
                                || Standing.of(state, id).drawback().isPresent()));
        return Stream.of(damaged, starved, tried.stream()).flatMap(some -> some).toList();
    }

    static Optional<String> pageDamage(Observations seen, InstanceId id) {
        return seen.node(id).storage().integrityOrNone().pageDamage();
    }

    static List<InstanceId> triedInVain(ClusterState state) {
        return state.suspicion().map(Suspicion::triedInVain).orElse(List.of());
    }
}
