package io.matriarch.core.drain;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the long transactions that an operation is going to wait for.  */
public final class DrainWarnings {

    private static final OperationId PLANNED = new OperationId("planned");

    private DrainWarnings() {}

    /** @param events those that start the operation */
    public static List<String> of(DecisionContext before, List<ClusterEvent> events) {
        var stopped = before.members(id -> events.stream().anyMatch(event -> stops(before.state(), event, id)));
        var blocked = before.members(id -> stopped.stream().anyMatch(before.state()::isLedBy)
                && before.observed()
                        .node(id)
                        .postgres()
                        .filter(PostgresReport::replayIsBlocked)
                        .isPresent());
        return Stream.concat(
                        stopped.stream().flatMap(id -> beforeStopOf(before, id).stream()),
                        blocked.stream().map(id -> ofBlockedReplay(new Drain(before, PLANNED, id))))
                .toList();
    }

    private static String ofBlockedReplay(Drain standby) {
        var readers = standby.transactions();
        return "WAL replay on %s is paused or blocked; if writes would wait for it, it is resumed and the queries in its way are ended, except with --no-terminate%s"
                .formatted(standby.instance(), readers.isEmpty() ? "" : ": " + String.join(", ", readers));
    }

    public static Optional<String> beforeStopOf(DecisionContext before, InstanceId id) {
        return new Drain(before, PLANNED, id).warning();
    }

    /** How many pooled sessions a planned stop of that server ends; empty without session pools. */
    public static Optional<String> endedSessions(DecisionContext before, InstanceId id) {
        return new Drain(before, PLANNED, id).endedSessions();
    }

    private static boolean stops(ClusterState before, ClusterEvent event, InstanceId id) {
        return switch (event) {
            case SwitchoverStarted _ -> before.isLedBy(id);
            case MajorUpgradeStarted _ -> true;
            case SiteSwitchAdvanced site -> site.step().phase() == SiteSwitch.Phase.CHECKPOINT && before.isLedBy(id);
            case InstanceTaskStarted task ->
                task.kind() == TaskKind.RESTART && task.instance().equals(id);
            case RolloutStarted rollout ->
                rollout.restart().filter(plan -> plan.includes(id)).isPresent();
            default -> false;
        };
    }
}
