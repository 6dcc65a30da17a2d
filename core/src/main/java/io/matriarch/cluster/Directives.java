package io.matriarch.cluster;

import io.matriarch.cluster.internal.common.LostHosts;
import io.matriarch.failover.NodeView;
import io.matriarch.failover.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.InstanceTask;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.cluster.Removal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.site.SiteSwitch;
import java.util.Optional;

/** The one-off task that each agent has to perform, derived from the state. */
final class Directives {

    private Directives() {}

    /**
     * The work to perform on an instance now, in the epoch of its assignment: an agent performs nothing of another. Data is
     * deleted only after its server is at rest.
     */
    static Optional<ToAgent.Perform> work(ClusterState state, Observations seen, InstanceState instance) {
        var node = seen.node(instance.id());
        if (state.removal().isPresent()) {
            var removal = state.removal().get();
            return removal.deleteData() ? deletion(state, instance.id(), node, removal.operation()) : Optional.empty();
        }
        return checkpointAhead(state, instance.id())
                .or(() -> instance.task().flatMap(task -> work(state, instance.id(), node, task)));
    }

    /** Whether the journal has ended the task or the removal for which that work was sent. */
    static boolean hasEnded(ClusterState state, InstanceState instance, ToAgent.Perform sent) {
        var running =
                state.removal().map(Removal::operation).or(() -> instance.task().map(InstanceTask::operation));
        return sent.work() != ToAgent.Work.CHECKPOINT && !running.equals(Optional.of(sent.operation()));
    }

    /** For work that has ended in the journal before it did on the host, and for restored data that are not going to be used. */
    static Optional<ToAgent> cancellation(ClusterState state, NodeView node, ToAgent.Perform sent) {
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
    private static Optional<ToAgent.Perform> checkpointAhead(ClusterState state, InstanceId id) {
        return state.change()
                .filter(change -> change instanceof LeadershipChange.Switchover switchover
                        && switchover.isBeingPrepared()
                        && switchover.from().equals(id))
                .map(LeadershipChange::operation)
                .or(() -> SiteSwitch.in(state, SiteSwitch.Phase.CHECKPOINT)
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
        return node.isAttached() && LostHosts.isAtRest(node)
                ? perform(state, id, operation, ToAgent.Work.DELETE_DATA)
                : Optional.empty();
    }

    private static Optional<ToAgent.Perform> perform(
            ClusterState state, InstanceId id, OperationId operation, ToAgent.Work work) {
        return Assignments.of(state, id).map(assignment -> new ToAgent.Perform(operation, assignment.epoch(), work));
    }
}
