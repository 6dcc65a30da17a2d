package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.cluster.Zones;
import io.matriarch.protocol.event.StandbySetChosen;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Whose acknowledgements the leader shall count, in quorum mode; asked only while the leader is well. Who streams comes in at once;
 * who has not streamed for a while goes, so that a failover does not depend on it. Never all of them: while nobody streams, writes wait.
 */
final class StandbyChoice {

    private StandbyChoice() {}

    static Optional<StandbySetChosen> event(ClusterState state, Observations seen, Timings timings, Instant now) {
        if (!state.isQuorum()) {
            return Optional.empty();
        }
        var primary = state.leader().orElseThrow().instance();
        var available = there(state, seen, timings, now);
        var there = Zones.of(state).synchronousFor(primary, available);
        var wanted = doesAnHeirStream(state, seen, there) ? state.standbysOf(there) : StandbySet.of(there);
        if (wanted.isEmpty() || wanted.standbys().equals(state.standbys().standbys())) {
            return Optional.empty();
        }
        return Optional.of(new StandbySetChosen(
                state.leader().orElseThrow().epoch(),
                wanted,
                reason(state.standbys().standbys(), wanted.standbys(), available, there),
                now));
    }

    private static SortedSet<InstanceId> there(ClusterState state, Observations seen, Timings timings, Instant now) {
        var there = new TreeSet<InstanceId>();
        for (var instance : state.instances().values()) {
            var id = instance.id();
            var streamed = state.standbys().standbys().contains(id) && !isMissed(state, instance, seen, timings, now);
            if ((streamed || Streaming.isConfirmed(state, seen, id))
                    && !state.isLedBy(id)
                    && mayAcknowledge(state, instance)) {
                there.add(id);
            }
        }
        return there;
    }

    /** Until one does, writes had better be with somebody who never leads than wait. */
    private static boolean doesAnHeirStream(ClusterState state, Observations seen, SortedSet<InstanceId> there) {
        return there.stream()
                .filter(id -> state.instance(id).orElseThrow().spec().mayLead())
                .anyMatch(id -> Streaming.isConfirmed(state, seen, id));
    }

    /** Who streams by way of another says nothing to the leader. */
    private static boolean mayAcknowledge(ClusterState state, InstanceState instance) {
        return instance.spec().mayAcknowledge()
                && Relays.of(state, instance.id()).isEmpty();
    }

    private static boolean isMissed(
            ClusterState state, InstanceState instance, Observations seen, Timings timings, Instant now) {
        return instance.task().filter(task -> task.kind().removes()).isPresent()
                || MembershipProgress.isOutOfTouch(state, seen, seen.node(instance.id()), timings, now);
    }

    private static String reason(
            SortedSet<InstanceId> before,
            SortedSet<InstanceId> after,
            SortedSet<InstanceId> available,
            SortedSet<InstanceId> inZones) {
        var come = new TreeSet<>(after);
        come.removeAll(before);
        var gone = new TreeSet<>(before);
        gone.removeAll(after);
        var words = new java.util.ArrayList<String>();
        come.forEach(id -> words.add(
                id + (available.contains(id) ? " is streaming" : " is required because it is in another zone")));
        gone.forEach(id -> words.add(id
                + (available.contains(id) && !inZones.contains(id)
                        ? " is in the primary's zone"
                        : " stopped streaming")));
        return String.join(", ", words);
    }
}
