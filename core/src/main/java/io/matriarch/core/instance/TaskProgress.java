package io.matriarch.core.instance;

import io.matriarch.core.backup.RestoreProgress;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.observation.NodeView;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.TaskKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The progress of tasks on single instances, by what their agents report. */
public final class TaskProgress {

    private TaskProgress() {}

    public static List<ClusterEvent> events(DecisionContext context, Predicate<InstanceTask> which) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var events = new ArrayList<ClusterEvent>();
        for (var instance : state.instances().values()) {
            if (instance.task().filter(which).isPresent()) {
                events.addAll(
                        instance.task().get().kind() == TaskKind.RESTORE
                                ? RestoreProgress.events(state, observed, instance, now)
                                : progress(instance, instance.task().get(), observed.node(instance.id()), now));
            }
        }
        return events;
    }

    /** The ends of tasks whose outcome is no longer waited for. Asked on every report, so it allocates little without a task. */
    public static List<ClusterEvent> expired(DecisionContext context) {
        var events = new ArrayList<ClusterEvent>();
        for (var instance : context.state().instances().values()) {
            if (instance.task().isPresent()) {
                var task = new TaskOperation(
                        context, instance.id(), instance.task().get());
                task.expiry().or(task::afterDrain).ifPresent(events::add);
            }
        }
        return events;
    }

    private static List<ClusterEvent> progress(InstanceState instance, InstanceTask task, NodeView node, Instant now) {
        return switch (task.kind()) {
            case RESTART, REINIT, BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER ->
                onOutcome(instance, task, node, now);
            case REMOVE ->
                mayBeRemoved(node)
                        ? List.of(
                                new InstanceTaskCompleted(task.operation(), instance.id(), now),
                                new InstanceRemoved(instance.id(), false, now))
                        : List.of();
            case REMOVE_WITH_DATA -> onDataDeleted(instance, task, node, now);
        };
    }

    private static List<ClusterEvent> onOutcome(InstanceState instance, InstanceTask task, NodeView node, Instant now) {
        return node.report()
                .flatMap(report -> report.outcomeOf(task.operation()))
                .<List<ClusterEvent>>map(outcome -> List.of(outcome.failure()
                        .map(why -> OperationEndings.failed(instance.id(), task, why, now))
                        .orElseGet(() -> new InstanceTaskCompleted(task.operation(), instance.id(), now))))
                .orElse(List.of());
    }

    private static List<ClusterEvent> onDataDeleted(
            InstanceState instance, InstanceTask task, NodeView node, Instant now) {
        return node.report()
                .flatMap(report -> report.outcomeOf(task.operation()))
                .<List<ClusterEvent>>map(outcome -> outcome.failure().isPresent()
                        ? List.of(OperationEndings.failed(
                                instance.id(), task, outcome.failure().get(), now))
                        : List.of(
                                new InstanceTaskCompleted(task.operation(), instance.id(), now),
                                new InstanceRemoved(instance.id(), true, now)))
                .orElse(List.of());
    }

    /** An unreachable instance is removed as it is: its data stay, and its slot is dropped with its membership. */
    static boolean mayBeRemoved(NodeView node) {
        return !node.isAttached() || LostHosts.isStoppedWithoutKey(node);
    }
}
