package io.matriarch.core.cluster;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.drain.AwaitedReplay;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.host.HostProgress;
import io.matriarch.core.instance.TaskOperation;
import io.matriarch.core.leadership.SwitchoverLease;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.site.SiteProgress;
import io.matriarch.core.upgrade.MajorUpgradeProgress;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Removal;
import io.matriarch.protocol.state.SitePair;
import java.util.Optional;

/** The one-off task that each agent has to perform, derived from the state. */
public final class AgentTasks {

    private AgentTasks() {}

    /**
     * The task to perform on an instance, in the epoch of its assignment: an agent refuses a task of another epoch.
     * Data is deleted only after its server has stopped.
     */
    public static Optional<ToAgent.Perform> work(ClusterState state, Observations observed, InstanceState instance) {
        var node = observed.node(instance.id());
        if (state.removal().isPresent()) {
            var removal = state.removal().get();
            return removal.deleteData() ? deletion(state, instance.id(), node, removal.operation()) : Optional.empty();
        }
        return checkpointBeforeSwitch(state, instance.id())
                .or(() -> instance.task().flatMap(task -> work(state, instance.id(), node, task)))
                .filter(work ->
                        mayBegin(DecisionContext.preview(state, observed, observed.startedAt()), instance.id(), work));
    }

    /** The checkpoint follows the prewarming, so that little is written after it. */
    private static boolean mayBegin(DecisionContext context, InstanceId id, ToAgent.Perform work) {
        if (work.work() == ToAgent.Work.DELETE_DATA) {
            return !TaskOperation.mayHoldOnlyCopy(context, id);
        }
        var drain = new Drain(context, work.operation(), id);
        return work.work() == ToAgent.Work.CHECKPOINT
                ? drain.prewarming(successor(context.state())).isEmpty() && !skipsCheckpoint(drain)
                : work.work() != ToAgent.Work.RESTART || drain.allowsRestart();
    }

    private static boolean skipsCheckpoint(Drain drain) {
        return drain.cannotCheckpoint() && !successor(drain.context().state()).equals(SitePair.LINK);
    }

    private static InstanceId successor(ClusterState state) {
        return state.change().map(LeadershipChange::subject).orElse(SitePair.LINK);
    }

    /** The drain order of an instance. Its clients are held only when nothing else is left to wait for. */
    public static Optional<DrainOrder> drain(DecisionContext context, InstanceState instance) {
        var id = instance.id();
        return checkpointBeforeSwitch(context.state(), id)
                .flatMap(checkpoint -> beforeSwitch(new Drain(context, checkpoint.operation(), id)))
                .or(() -> instance.task()
                        .flatMap(task -> new TaskOperation(context, id, task).drain())
                        .or(() -> MajorUpgradeProgress.drain(context, ClusterDecider.RULES, id))
                        .or(() -> HostProgress.drain(context, instance))
                        .flatMap(Drain::order))
                .or(() -> AwaitedReplay.in(context)
                        .filter(_ -> !MajorUpgradeProgress.isHeldUp(context, ClusterDecider.RULES))
                        .flatMap(replay -> replay.orderFor(id)));
    }

    private static Optional<DrainOrder> beforeSwitch(Drain drain) {
        var context = drain.context();
        var successor = successor(context.state());
        if (!skipsCheckpoint(drain)
                && context.observed()
                        .node(drain.instance())
                        .currentReport()
                        .flatMap(report -> report.outcomeOf(drain.operation()))
                        .isEmpty()) {
            return drain.prewarming(successor);
        }
        return drain.order()
                .filter(_ -> successor.equals(SitePair.LINK)
                        ? new SiteProgress(context).isReadyToStop()
                        : Streaming.isConfirmedNow(context.state(), context.observed(), successor, context.now()))
                .filter(_ -> !(context.state().change().orElse(null) instanceof LeadershipChange.Switchover change)
                        || new SwitchoverLease(context, change).allowsStop());
    }

    /** Whether the journal has ended the task or the removal for which that work was sent. */
    public static boolean hasEnded(ClusterState state, InstanceState instance, ToAgent.Perform sent) {
        var running =
                state.removal().map(Removal::operation).or(() -> instance.task().map(InstanceTask::operation));
        return sent.work() != ToAgent.Work.CHECKPOINT && !running.equals(Optional.of(sent.operation()));
    }

    /**
     * For a task that has ended in the journal before it did on the host, and for restored data that are not going to
     * be used.
     */
    public static Optional<ToAgent> cancellation(ClusterState state, NodeView node, ToAgent.Perform sent) {
        var isNeeded = sent.work() == ToAgent.Work.RESTORE
                ? state.change()
                        .filter(change -> change.operation().equals(sent.operation()))
                        .isEmpty()
                : node.report()
                        .flatMap(report -> report.outcomeOf(sent.operation()))
                        .isEmpty();
        return isNeeded ? Optional.of(new ToAgent.Cancel(sent.operation())) : Optional.empty();
    }

    /** So that the shutdown of a switchover has little left to write. */
    private static Optional<ToAgent.Perform> checkpointBeforeSwitch(ClusterState state, InstanceId id) {
        return state.change()
                .filter(change -> change instanceof LeadershipChange.Switchover switchover
                        && switchover.isBeingPrepared()
                        && switchover.from().equals(id))
                .map(LeadershipChange::operation)
                .or(() -> state.siteSwitchIn(SiteSwitch.Phase.CHECKPOINT)
                        .filter(_ -> state.isLedBy(id))
                        .map(SiteSwitch::operation))
                .flatMap(operation -> perform(state, id, operation, ToAgent.Work.CHECKPOINT));
    }

    private static Optional<ToAgent.Perform> work(ClusterState state, InstanceId id, NodeView node, InstanceTask task) {
        return switch (task.kind()) {
            case RESTART -> perform(state, id, task.operation(), ToAgent.Work.RESTART);
            case REINIT -> perform(state, id, task.operation(), ToAgent.Work.REINIT);
            case BACKUP_FULL -> perform(state, id, task.operation(), ToAgent.Work.BACKUP_FULL);
            case BACKUP_DIFF -> perform(state, id, task.operation(), ToAgent.Work.BACKUP_DIFF);
            case BACKUP_INCR -> perform(state, id, task.operation(), ToAgent.Work.BACKUP_INCR);
            case TAKE_OVER -> perform(state, id, task.operation(), ToAgent.Work.TAKE_OVER);
            case RESTORE ->
                Assignments.of(state, id)
                        .map(assignment -> new ToAgent.Perform(
                                task.operation(), assignment.epoch(), ToAgent.Work.RESTORE, task.restoration()));
            case REMOVE -> Optional.empty();
            case REMOVE_WITH_DATA -> deletion(state, id, node, task.operation());
        };
    }

    private static Optional<ToAgent.Perform> deletion(
            ClusterState state, InstanceId id, NodeView node, OperationId operation) {
        return node.isAttached() && LostHosts.isStoppedWithoutKey(node)
                ? perform(state, id, operation, ToAgent.Work.DELETE_DATA)
                : Optional.empty();
    }

    private static Optional<ToAgent.Perform> perform(
            ClusterState state, InstanceId id, OperationId operation, ToAgent.Work work) {
        return Assignments.of(state, id).map(assignment -> new ToAgent.Perform(operation, assignment.epoch(), work));
    }
}
