package io.matriarch.core.disk;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.FreeSpace;
import io.matriarch.core.observation.NodeView;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.PostgresReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A primary whose disk has no space for data refuses writes, and without space for WAL it panics and cannot start
 * again. While it still can, it switches over to a standby that has space.
 */
public final class DiskFullSwitchover {

    /**
     * The least time as primary before such a switchover, so that a useless one is not followed by the next at once.
     */
    private static final Duration PAUSE = Duration.ofMinutes(5);

    /** The same for a primary that already refuses writes. */
    private static final Duration PAUSE_WITHOUT_WRITES = Duration.ofSeconds(15);

    /** For the primary's clean-up to take effect, and for members that fill or gain space together to report that. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private DiskFullSwitchover() {}

    public static List<ClusterEvent> events(DecisionContext context, CommandDecider decider, Leadership leader) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var primary = observed.node(leader.instance());
        if (state.paused() || !isFull(primary) || !isDue(leader, primary, now)) {
            return List.of();
        }
        var successors = state.instances().keySet().stream()
                .filter(id -> !id.equals(leader.instance()) && hasSpace(observed.node(id), primary))
                .filter(id -> !isSettling(observed.node(id), now))
                .sorted(Comparator.comparing(
                                (InstanceId id) -> observed.node(id).position().orElse(Lsn.ZERO))
                        .reversed())
                .toList();
        if (successors.isEmpty()) {
            return List.of();
        }
        var best = switchover(context, decider, Optional.empty());
        if (best.stream().anyMatch(event -> promotesOneOf(successors, event))) {
            return best;
        }
        return successors.stream()
                .map(successor -> switchover(context, decider, Optional.of(successor)))
                .filter(events -> !events.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    public static Optional<DiskReport> space(NodeView node) {
        return node.currentReport()
                .flatMap(report -> report.postgres().supplies().space());
    }

    private static boolean isDue(Leadership leader, NodeView primary, Instant now) {
        var pause = space(primary).filter(DiskReport::refusesWrites).isPresent() ? PAUSE_WITHOUT_WRITES : PAUSE;
        return !isSettling(primary, now) && !now.isBefore(leader.since().plus(pause));
    }

    private static boolean isSettling(NodeView node, Instant now) {
        return space(node)
                .flatMap(_ -> node.changes().healthAt())
                .filter(since -> now.isBefore(since.plus(SETTLING)))
                .isPresent();
    }

    private static boolean promotesOneOf(List<InstanceId> successors, ClusterEvent event) {
        return event instanceof SwitchoverStarted started && successors.contains(started.to());
    }

    private static List<ClusterEvent> switchover(
            DecisionContext context, CommandDecider decider, Optional<InstanceId> to) {
        var why = "the disk is almost full on "
                + context.state().leader().orElseThrow().instance();
        return switch (decider.decideAutomatic(context, new ClusterCommand.Switchover(to), why)) {
            case Decision.Accepted accepted -> accepted.events();
            case Decision.Refused _ -> List.of();
        };
    }

    private static boolean isFull(NodeView node) {
        return hasCondition(node, HealthCondition.WAL_DISK_FULL) || hasCondition(node, HealthCondition.DATA_DISK_FULL);
    }

    private static boolean hasCondition(NodeView node, HealthCondition condition) {
        return node.currentReport()
                .flatMap(AgentReport::ailment)
                .filter(condition::equals)
                .isPresent();
    }

    /** WAL that it has yet to replay counts twice: as WAL, and as the data that it becomes. */
    private static boolean hasSpace(NodeView node, NodeView primary) {
        long backlog = primary.position()
                .flatMap(
                        end -> node.postgres().flatMap(PostgresReport::replayed).map(end::bytesAheadOf))
                .orElse(0L);
        boolean isAmple = space(node)
                .map(space -> space.volumes().stream()
                        .allMatch(volume -> volume.freeBytes() - 2 * backlog
                                >= volume.limits().takeOver()))
                .orElseGet(() -> FreeSpace.isAmple(node));
        return !isFull(node) && !hasCondition(node, HealthCondition.DISK_NEARLY_FULL) && isAmple;
    }
}
