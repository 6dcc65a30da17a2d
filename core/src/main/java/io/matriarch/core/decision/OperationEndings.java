package io.matriarch.core.decision;

import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.TaskKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The events and the answer with which an operation ends early. */
public final class OperationEndings {

    private OperationEndings() {}

    public static Decision accepted(Ending ending) {
        return new Decision.Accepted(ending.continuesAs(), ending.events());
    }

    /** For an operation that ends after it has told the primary to stop. */
    public static String afterShutdown(InstanceId primary) {
        return "the shutdown of %s was already ordered, so writes may have stopped".formatted(primary);
    }

    /** The side effects of a change of primary that ends now, to be appended to a reason; mostly empty. */
    public static String sideEffects(LeadershipChange change) {
        return switch (change) {
            case LeadershipChange.Failover c
            when c.restored().isPresent() ->
                "; %s may already have switched to the restored data, and then keeps the previous directory as data.before-restore-*"
                        .formatted(c.to());
            case LeadershipChange.Switchover c when !c.isBeingPrepared() -> "; " + afterShutdown(c.from());
            default -> "";
        };
    }

    /**
     * The side effects of a task that does not complete, to be appended to a reason; empty for a backup.
     *
     * @param hasEnded whether its agent has reported the failure
     */
    public static String sideEffects(InstanceId instance, TaskKind kind, boolean hasEnded) {
        return switch (kind) {
            case RESTART, REINIT ->
                hasEnded
                        ? "; PostgreSQL may be stopped on " + instance
                        : "; a %s that has begun on the host goes on".formatted(kind.word());
            case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR -> "";
            case RESTORE -> "; the restore has not changed the cluster's data";
            case TAKE_OVER -> "; a repository that is taken over already stays so";
            case REMOVE -> "; %s stays a member".formatted(instance);
            case REMOVE_WITH_DATA ->
                "; %s stays a member, and is cloned if its data are already deleted".formatted(instance);
        };
    }

    /** The event for a task whose agent has reported its end. */
    public static ClusterEvent failed(InstanceId instance, InstanceTask task, String why, Instant now) {
        return new InstanceTaskFailed(task.operation(), instance, why + sideEffects(instance, task.kind(), true), now);
    }

    /** The event that aborts a change of primary; a bootstrap has none. */
    public static Optional<ClusterEvent> aborted(LeadershipChange change, String why, Instant now) {
        return switch (change) {
            case LeadershipChange.Failover c ->
                Optional.of(new FailoverAbandoned(c.operation(), c.epoch(), c.to(), why + sideEffects(c), now));
            case LeadershipChange.Revocation c ->
                Optional.of(new RevocationAbandoned(c.operation(), c.epoch(), why, now));
            case LeadershipChange.Switchover c ->
                Optional.of(new SwitchoverAbandoned(c.operation(), c.epoch(), why + sideEffects(c), now));
            case LeadershipChange.Bootstrap _ -> Optional.empty();
        };
    }

    /** The events that end what would make a server of this cluster primary. */
    public static List<ClusterEvent> endOfWrites(DecisionContext context, String why) {
        var restores = context.state().instances().values().stream()
                .<ClusterEvent>flatMap(member -> member
                        .task()
                        .filter(task -> task.kind() == TaskKind.RESTORE)
                        .map(task -> new InstanceTaskFailed(task.operation(), member.id(), why, context.now()))
                        .stream());
        return Stream.concat(
                        context.state().change().stream()
                                .flatMap(change -> aborted(change, why, context.now()).stream()),
                        restores)
                .toList();
    }

    /** Starts a removal of the cluster that keeps the data. */
    public static Ending removalKeepingData(DecisionContext context, String loses) {
        var operation = context.ids().next();
        return Ending.through(operation, List.of(new ClusterRemovalStarted(operation, false, context.now())), loses);
    }
}
