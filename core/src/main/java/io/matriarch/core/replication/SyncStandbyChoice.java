package io.matriarch.core.replication;

import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Zones;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Chooses the synchronous standbys in quorum mode; asked only while the primary is healthy. A standby that streams is
 * added, and one that has not for a while is dropped, so that a failover does not depend on it. With {@code
 * pg_sync_strict: false} it also has to keep up, and the last one can be dropped too (ADR 66).
 */
public final class SyncStandbyChoice {

    private SyncStandbyChoice() {}

    public static Optional<StandbySetChosen> event(
            ClusterState state, Observations observed, Timings timings, Instant now) {
        if (!state.isQuorum()) {
            return Optional.empty();
        }
        var primary = state.leader().orElseThrow().instance();
        var available = there(state, observed, timings, now);
        var there = Zones.of(state).synchronousFor(primary, available);
        var wanted = doesCandidateStream(state, observed, there) ? state.standbysOf(there) : state.quorumOf(there);
        if (wanted.equals(state.standbys()) || (wanted.isEmpty() && !mayCommitAlone(state, observed))) {
            return Optional.empty();
        }
        return Optional.of(new StandbySetChosen(
                state.leader().orElseThrow().epoch(),
                wanted,
                reason(state, observed, wanted.standbys(), available, there),
                now));
    }

    /** Whether the primary's report alone shows that the set has to follow the standbys' lag. */
    public static boolean isDue(ClusterState state, AgentReport primary) {
        if (!state.isQuorum() || SyncPolicy.of(state.settings()).strict()) {
            return false;
        }
        var keepingUp = state.instances().values().stream()
                .filter(member -> member.membership() == Membership.JOINED && mayAcknowledge(state, member))
                .map(InstanceState::id)
                .filter(id -> !state.isLedBy(id) && !isDrained(state, id) && !primary.showsLagOf(id))
                .toList();
        var wanted = state.standbysOf(Zones.of(state).synchronousFor(primary.instance(), keepingUp));
        return !wanted.isEmpty() && !wanted.equals(state.standbys());
    }

    /**
     * A decider may start from a state that lacks the last choice. Its empty set would let the primary go on alone
     * without a decision, so it takes over the set that etcd has before the primary's first report.
     */
    public static Optional<ClusterEvent> fromEtcd(
            ClusterState state, Leadership leader, Observations observed, Instant now) {
        if (!state.standbys().isEmpty()
                || !state.isQuorum()
                || observed.node(leader.instance()).report().isPresent()
                || SyncPolicy.of(state.settings()).strict()) {
            return Optional.empty();
        }
        return observed.standbysOf(leader.epoch())
                .map(stored -> stored.record().current())
                .filter(set -> !set.isEmpty() && state.instances().keySet().containsAll(set.standbys()))
                .map(set -> new StandbySetChosen(leader.epoch(), set, "etcd records this set", now));
    }

    /** A standby whose agent is unreachable may still acknowledge, and is kept for as long as the primary shows that it does. */
    private static boolean mayCommitAlone(ClusterState state, Observations observed) {
        var leader = state.leader().orElseThrow();
        var primary = observed.node(leader.instance());
        return !SyncPolicy.of(state.settings()).strict()
                && primary.currentReport()
                        .filter(report -> report.commitsWait()
                                || CommitWait.awaitsFirstStandby(observed, leader)
                                || state.standbys().standbys().stream()
                                        .flatMap(id -> state.instance(id).stream())
                                        .noneMatch(standby -> mayAcknowledge(state, standby)
                                                && Streaming.isListed(state, primary, standby.id())))
                        .isPresent();
    }

    private static SortedSet<InstanceId> there(
            ClusterState state, Observations observed, Timings timings, Instant now) {
        var there = new TreeSet<InstanceId>();
        for (var instance : state.instances().values()) {
            var id = instance.id();
            var streamed =
                    state.standbys().standbys().contains(id) && !isAbsent(state, instance, observed, timings, now);
            if ((streamed || Streaming.isConfirmed(state, observed, id))
                    && !state.isLedBy(id)
                    && mayAcknowledge(state, instance)
                    && !lags(state, observed, id)) {
                there.add(id);
            }
        }
        // One whose host is being drained stays for as long as it is the only one.
        var staying = new TreeSet<>(there);
        staying.removeIf(id -> isDrained(state, id));
        return staying.isEmpty() ? there : staying;
    }

    private static boolean lags(ClusterState state, Observations observed, InstanceId standby) {
        return !SyncPolicy.of(state.settings()).strict()
                && observed.node(state.leader().orElseThrow().instance())
                        .report()
                        .filter(report -> report.showsLagOf(standby))
                        .isPresent();
    }

    private static boolean isDrained(ClusterState state, InstanceId id) {
        return state.instance(id)
                .filter(member ->
                        member.hostOrNone().phase().isWithin(HostWork.Phase.LEAVING, HostWork.Phase.REBOOTING))
                .isPresent();
    }

    /**
     * Until a promotable standby streams, it is better to have commits acknowledged by one that is never promoted than
     * to let them wait.
     */
    private static boolean doesCandidateStream(ClusterState state, Observations observed, SortedSet<InstanceId> there) {
        return there.stream()
                .filter(id -> HostEligibility.of(state, id).asSynchronous().mayBePromoted())
                .anyMatch(id -> Streaming.isConfirmed(state, observed, id));
    }

    /** A cascading standby sends no acknowledgements to the primary. */
    private static boolean mayAcknowledge(ClusterState state, InstanceState instance) {
        return instance.spec().mayBeSynchronous()
                && CascadingReplication.upstreamOf(state, instance.id()).isEmpty();
    }

    private static boolean isAbsent(
            ClusterState state, InstanceState instance, Observations observed, Timings timings, Instant now) {
        return instance.task().filter(task -> task.kind().removes()).isPresent()
                || isLostPredecessor(state, instance, observed)
                || MembershipProgress.hasStoppedStreaming(state, observed, observed.node(instance.id()), timings, now);
    }

    /** With two instances a new primary begins by waiting for the old one, whose loss the failover has established already. */
    private static boolean isLostPredecessor(ClusterState state, InstanceState instance, Observations observed) {
        return !SyncPolicy.of(state.settings()).strict()
                && instance.membership() == Membership.LOST
                && observed.node(instance.id()).contact() instanceof Contact.Detached removed
                && !removed.hostAnswers();
    }

    private static String reason(
            ClusterState state,
            Observations observed,
            SortedSet<InstanceId> after,
            SortedSet<InstanceId> available,
            SortedSet<InstanceId> inZones) {
        var before = state.standbys().standbys();
        if (before.equals(after)) {
            return "pg_sync_node_count has changed";
        }
        var added = new TreeSet<>(after);
        added.removeAll(before);
        var removed = new TreeSet<>(before);
        removed.removeAll(after);
        var words = new java.util.ArrayList<String>();
        added.forEach(id -> words.add(
                id + (available.contains(id) ? " is streaming" : " is required because it is in another zone")));
        removed.forEach(id -> words.add(id + whyRemoved(state, observed, id, available, inZones)));
        return String.join(", ", words) + (after.isEmpty() ? "; pg_sync_strict is false" + LostHosts.ONE_COPY : "");
    }

    private static String whyRemoved(
            ClusterState state,
            Observations observed,
            InstanceId id,
            SortedSet<InstanceId> available,
            SortedSet<InstanceId> inZones) {
        if (state.instance(id)
                .filter(member -> member.hostOrNone().phase().isOutOfService())
                .isPresent()) {
            return " is being drained";
        }
        if (available.contains(id)) {
            return inZones.contains(id) ? " ranks below the others" : " is in the primary's zone";
        }
        if (state.instance(id)
                .filter(standby -> !mayAcknowledge(state, standby))
                .isPresent()) {
            return " may no longer be synchronous";
        }
        return lags(state, observed, id) && Streaming.isConfirmed(state, observed, id)
                ? " does not keep up"
                : " stopped streaming";
    }
}
