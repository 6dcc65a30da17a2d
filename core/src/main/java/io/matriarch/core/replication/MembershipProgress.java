package io.matriarch.core.replication;

import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.HostAge;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.QuarantinedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which standbys have joined or were lost; asked only while the primary is healthy. */
public final class MembershipProgress {

    private MembershipProgress() {}

    public static List<ClusterEvent> events(ClusterState state, Observations observed, Timings timings, Instant now) {
        var events = new ArrayList<ClusterEvent>();
        for (var instance : state.instances().values()) {
            if (!state.isLedBy(instance.id()) && instance.task().isEmpty()) {
                event(state, observed, timings, instance, now).ifPresent(events::add);
            }
        }
        return events;
    }

    private static Optional<ClusterEvent> event(
            ClusterState state, Observations observed, Timings timings, InstanceState instance, Instant now) {
        var node = observed.node(instance.id());
        var fromArchive = StandbyCondition.isInArchiveRecovery(state, observed, instance);
        if (fromArchive || Streaming.isConfirmed(state, observed, instance.id())) {
            return instance.membership() == Membership.JOINED
                            || (instance.membership() == Membership.EXPECTED && !admitsCandidates(state, observed))
                    ? Optional.empty()
                    : Optional.of(new InstanceJoined(
                            instance.id(),
                            state.leader().orElseThrow().timeline(),
                            fromArchive ? "in archive recovery" : "streaming from the leader",
                            node.postgres()
                                    .flatMap(PostgresReport::quarantined)
                                    .filter(wal ->
                                            isOfThisAbsence(wal, HostAge.onHost(node, instance.since()), timings)),
                            lastRebuiltIn(node.storage()),
                            now));
        }
        return instance.membership() == Membership.JOINED
                        && !StandbyCondition.isReplayingDelayed(state, observed, instance)
                        && hasStoppedStreaming(state, observed, node, timings, now)
                ? Optional.of(new InstanceLost(
                        instance.id(),
                        instance.hostOrNone().phase().keepsStopped() ? "its host is drained" : describe(node),
                        now))
                : Optional.empty();
    }

    /** The lease does not fence a primary that still counts on being the only member (ADR 61, W3). */
    private static boolean admitsCandidates(ClusterState state, Observations observed) {
        return state.leader()
                .flatMap(leader -> observed.node(leader.instance()).currentReport())
                .filter(report -> report.onlyMember().isEmpty())
                .isPresent();
    }

    /** An agent that remembers its last primary also reports its rebuilds. */
    private static Optional<Epoch> lastRebuiltIn(StorageReport storage) {
        return storage.lastLeader()
                .map(_ -> storage.rebuilds().stream()
                        .filter(rebuild -> rebuild.method() != Rebuild.Method.KEEP)
                        .map(Rebuild::epoch)
                        .reduce(Epoch.NONE, (_, later) -> later));
    }

    /**
     * Whether a standby has not streamed for long. A short break does not count, nor the time to connect to a new
     * primary, nor a time in which the primary's agent could confirm nothing.
     */
    public static boolean hasStoppedStreaming(
            ClusterState state, Observations observed, NodeView node, Timings timings, Instant now) {
        var leader = state.leader();
        if (leader.isEmpty()
                || !(observed.node(leader.get().instance()).contact() instanceof Contact.Attached(var confirming))) {
            return false;
        }
        // A primary whose agent is late confirms nothing, and may itself be the one that has failed.
        if (!observed.node(leader.get().instance()).reportedAfter(now.minus(timings.silence()))) {
            return false;
        }
        var usual = timings.silence().multipliedBy(2);
        var longAgo = now.minus(mayBeSlow(node) ? usual.plus(timings.tolerance()) : usual);
        return node.streamingSeenAt().filter(longAgo::isBefore).isEmpty()
                && !longAgo.isBefore(confirming)
                && !longAgo.isBefore(leader.get().since());
    }

    /** Its host answers, and its agent or its server does not. */
    private static boolean mayBeSlow(NodeView node) {
        return switch (node.contact()) {
            case Contact.Detached gone -> gone.hostAnswers();
            case Contact.Attached _ ->
                node.postgres()
                        .filter(server -> server.state() == ServerState.UNKNOWN)
                        .isPresent();
        };
    }

    private static String describe(NodeView node) {
        if (!node.isAttached()) {
            return "its agent is unreachable";
        }
        return node.report()
                .flatMap(report -> report.obstacle())
                .orElseGet(() -> node.isRunningStandby()
                        ? "PostgreSQL is running but not streaming from the leader"
                        : "PostgreSQL is not running");
    }

    /** An agent goes on reporting its last quarantine for a day. A rewind can begin shortly before its member is recorded as lost. */
    private static boolean isOfThisAbsence(QuarantinedWal wal, Instant since, Timings timings) {
        return wal.keptAt().isAfter(since.minus(timings.lease().ttl().multipliedBy(2)));
    }
}
