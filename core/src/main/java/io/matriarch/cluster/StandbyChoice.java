package io.matriarch.cluster;

import io.matriarch.cluster.internal.common.LostHosts;
import io.matriarch.cluster.internal.common.MembershipProgress;
import io.matriarch.cluster.internal.common.Relays;
import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Zones;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.StandbySetChosen;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.HostWork;
import io.matriarch.protocol.internal.host.Standing;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Whose acknowledgements the leader shall count, in quorum mode; asked only while the leader is well. Who streams comes in at once;
 * who has not streamed for a while goes, so that a failover does not depend on it. The last one goes only with {@code pg_sync_strict: false}.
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
        var wanted = doesAnHeirStream(state, seen, there) ? state.standbysOf(there) : state.quorumOf(there);
        if (wanted.equals(state.standbys()) || (wanted.isEmpty() && !goesOnAlone(state, seen))) {
            return Optional.empty();
        }
        return Optional.of(new StandbySetChosen(
                state.leader().orElseThrow().epoch(), wanted, reason(state, wanted.standbys(), available, there), now));
    }

    /**
     * A decider may start from a state that lacks the last choice. Its empty set would let the primary go on alone without a decision, so it
     * takes over the set that etcd has before it first hears the primary.
     */
    static Optional<ClusterEvent> fromEtcd(ClusterState state, Leadership leader, Observations seen, Instant now) {
        if (!state.standbys().isEmpty()
                || !state.isQuorum()
                || seen.node(leader.instance()).report().isPresent()
                || SyncPolicy.of(state.settings()).strict()) {
            return Optional.empty();
        }
        return seen.standbysOf(leader.epoch())
                .map(stored -> stored.record().current())
                .filter(set -> !set.isEmpty() && state.instances().keySet().containsAll(set.standbys()))
                .map(set -> new StandbySetChosen(leader.epoch(), set, "etcd records this set", now));
    }

    /** A standby whose agent is unreachable may still acknowledge, and is kept for as long as the primary shows that it does. */
    private static boolean goesOnAlone(ClusterState state, Observations seen) {
        var leader = state.leader().orElseThrow();
        var primary = seen.node(leader.instance());
        return !SyncPolicy.of(state.settings()).strict()
                && primary.word()
                        .filter(report -> report.commitsWait()
                                || CommitWait.awaitsFirstStandby(seen, leader)
                                || state.standbys().standbys().stream()
                                        .flatMap(id -> state.instance(id).stream())
                                        .noneMatch(standby -> mayAcknowledge(state, standby)
                                                && Streaming.isListed(state, primary, standby.id())))
                        .isPresent();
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
        // One whose host is being drained stays for as long as it is the only one.
        var staying = new TreeSet<>(there);
        staying.removeIf(id -> isDrained(state, id));
        return staying.isEmpty() ? there : staying;
    }

    private static boolean isDrained(ClusterState state, InstanceId id) {
        return state.instance(id)
                .filter(member ->
                        member.hostOrNone().phase().isWithin(HostWork.Phase.LEAVING, HostWork.Phase.REBOOTING))
                .isPresent();
    }

    /** Until one does, writes had better be with somebody who never leads than wait. */
    private static boolean doesAnHeirStream(ClusterState state, Observations seen, SortedSet<InstanceId> there) {
        return there.stream()
                .filter(id -> Standing.of(state, id).asSynchronous().mayLead())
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
            ClusterState state,
            SortedSet<InstanceId> after,
            SortedSet<InstanceId> available,
            SortedSet<InstanceId> inZones) {
        var before = state.standbys().standbys();
        if (before.equals(after)) {
            return "pg_sync_node_count has changed";
        }
        var come = new TreeSet<>(after);
        come.removeAll(before);
        var gone = new TreeSet<>(before);
        gone.removeAll(after);
        var words = new java.util.ArrayList<String>();
        come.forEach(id -> words.add(
                id + (available.contains(id) ? " is streaming" : " is required because it is in another zone")));
        gone.forEach(id -> words.add(id + whyGone(state, id, available, inZones)));
        return String.join(", ", words) + (after.isEmpty() ? "; pg_sync_strict is false" + LostHosts.ONE_COPY : "");
    }

    private static String whyGone(
            ClusterState state, InstanceId id, SortedSet<InstanceId> available, SortedSet<InstanceId> inZones) {
        if (state.instance(id)
                .filter(member -> member.hostOrNone().phase().isOutOfService())
                .isPresent()) {
            return " is being drained";
        }
        if (available.contains(id)) {
            return inZones.contains(id) ? " ranks below the others" : " is in the primary's zone";
        }
        return state.instance(id)
                        .filter(standby -> !mayAcknowledge(state, standby))
                        .isPresent()
                ? " may no longer be synchronous"
                : " stopped streaming";
    }
}
