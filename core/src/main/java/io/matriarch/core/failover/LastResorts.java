package io.matriarch.core.failover;

import io.matriarch.core.observation.FreeSpace;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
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
    static List<InstanceId> of(ClusterState state, Observations observed) {
        // The candidate of an aborted switchover is on no record, but may still hold the key.
        var holder = state.instances().keySet().stream()
                .filter(id -> observed.isHeldBy(id) && !failedCandidates(state).contains(id))
                .filter(id -> state.leader()
                        .filter(leader ->
                                !leader.instance().equals(id) && leader.epoch().isBefore(observed.recordedEpoch()))
                        .isPresent());
        var tried = Stream.concat(holder, failedCandidates(state).stream()).toList();
        var full = state.instances().keySet().stream()
                .filter(id -> !tried.contains(id) && FreeSpace.isExhausted(observed.node(id)));
        var damaged = state.instances().keySet().stream()
                .filter(id -> !tried.contains(id)
                        && !FreeSpace.isExhausted(observed.node(id))
                        && (pageDamage(observed, id).isPresent()
                                || HostEligibility.of(state, id)
                                        .promotionDrawback()
                                        .isPresent()));
        return Stream.of(damaged, full, tried.stream()).flatMap(some -> some).toList();
    }

    static Optional<String> pageDamage(Observations observed, InstanceId id) {
        return observed.node(id).storage().integrityOrNone().pageDamage();
    }

    static List<InstanceId> failedCandidates(ClusterState state) {
        return state.suspicion().map(Suspicion::triedInVain).orElse(List.of());
    }
}
