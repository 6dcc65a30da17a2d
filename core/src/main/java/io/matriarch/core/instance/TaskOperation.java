package io.matriarch.core.instance;

import io.matriarch.core.backup.RestoreProgress;
import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A restart, reinit, backup, restore or removal of one instance. */
public record TaskOperation(DecisionContext context, InstanceId instance, InstanceTask task) implements Operation {

    /** How long a task waits for an unreachable agent. */
    public static final Duration AGENT_TIMEOUT = Duration.ofSeconds(60);

    /** How long the deletion of a synchronous standby waits for the others to have its commits. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

    public static Stream<TaskOperation> in(DecisionContext context) {
        return context.state().instances().values().stream()
                .flatMap(instance ->
                        instance.task().stream().map(task -> new TaskOperation(context, instance.id(), task)));
    }

    @Override
    public OperationId id() {
        return task.operation();
    }

    @Override
    public String kind() {
        return task.kind().isBackup() ? "backup" : task.kind().word();
    }

    @Override
    public String title() {
        return "%s of %s".formatted(task.kind().word(), instance);
    }

    @Override
    public Admission.Stage stage() {
        return switch (task.kind()) {
            case RESTART, REINIT -> Admission.Stage.RESTART_OR_REINIT;
            case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, TAKE_OVER -> Admission.Stage.BACKUP;
            case RESTORE -> Admission.Stage.RESTORE;
            case REMOVE, REMOVE_WITH_DATA -> Admission.Stage.INSTANCE_REMOVAL;
        };
    }

    @Override
    public ApiRole role() {
        return task.kind().removes() || task.kind() == TaskKind.RESTORE ? ApiRole.ADMIN : ApiRole.OPERATOR;
    }

    @Override
    public boolean occupies(InstanceId other) {
        return instance.equals(other);
    }

    @Override
    public Progress progress() {
        if (awaitsAgent()) {
            return new Progress(
                    "unreachable", task.startedAt(), "the agent of " + instance, agentDeadline(), "it fails");
        }
        var limit = switch (task.kind()) {
            case RESTART, REMOVE, REMOVE_WITH_DATA -> Duration.ofMinutes(5);
            case REINIT, BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER -> Duration.ofHours(12);
        };
        return new Drain(context, id(), instance)
                .shownIn(new Progress(
                        "running",
                        task.startedAt(),
                        waitsFor(),
                        task.startedAt().plus(limit),
                        Progress.OVERDUE));
    }

    @Override
    public Optional<String> blockedBy() {
        if (context.state().isLedBy(instance)) {
            return Absence.ofPrimary(context);
        }
        return context.state()
                .instance(instance)
                .filter(member -> !task.kind().removes()
                        && Absence.isLost(context, instance)
                        && Absence.precedes(context, member, task.startedAt()))
                .map(_ -> instance + " is unreachable");
    }

    private String waitsFor() {
        var isRestored = task.kind() == TaskKind.RESTORE
                && context.observed()
                        .node(instance)
                        .report()
                        .flatMap(report -> report.outcomeOf(id()))
                        .isPresent();
        return isRestored && context.observed().key() instanceof LeaderKey.Unknown(var why)
                ? "etcd, because %s needs the leader key to start on the restored data: %s".formatted(instance, why)
                : "%s to finish the %s%s"
                        .formatted(
                                instance,
                                task.kind().word(),
                                context.observed()
                                        .node(instance)
                                        .report()
                                        .flatMap(AgentReport::activity)
                                        .filter(activity -> activity.recovered().isPresent())
                                        .map(activity -> " (%s)".formatted(activity.sentence()))
                                        .orElse(""));
    }

    /** The drain of a restart that has not been sent yet. */
    public Optional<Drain> drain() {
        return Optional.of(new Drain(context, id(), instance))
                .filter(drain -> task.kind() == TaskKind.RESTART && !drain.allowsRestart());
    }

    Optional<ClusterEvent> afterDrain() {
        List<ClusterEvent> over = List.of(new TerminationDecided(id(), true, List.of(), context.now()));
        return drain().flatMap(drain ->
                drain.then(over, why -> List.of(failed(why))).stream().findFirst());
    }

    /** An unreachable primary may be working. If it is not, the failover ends its task. */
    private boolean awaitsAgent() {
        return !context.observed().node(instance).isAttached()
                && !context.state().isLedBy(instance);
    }

    private Instant agentDeadline() {
        return context.deadline(
                Collections.max(List.of(
                        task.startedAt(),
                        context.observed().node(instance).contact().since())),
                AGENT_TIMEOUT);
    }

    /** The event that fails it, if it can no longer succeed or its agent has timed out. */
    Optional<ClusterEvent> expiry() {
        var state = context.state();
        if (task.kind().isBackup() && !state.isLedBy(instance)) {
            return Optional.of(failed(instance + " is no longer the primary"));
        }
        if (task.kind() == TaskKind.REMOVE_WITH_DATA
                && mayHoldOnlyCopy(context, instance)
                && (state.suspicion().isPresent()
                        || commitsWait()
                        || context.hasLasted(task.startedAt(), CATCH_UP_TIMEOUT))) {
            return Optional.of(withdrawn("etcd does not show that other standbys have its commits"));
        }
        return RestoreProgress.overtaken(state, task)
                .filter(_ -> task.kind() == TaskKind.RESTORE)
                .or(() -> awaitsAgent() && !context.now().isBefore(agentDeadline())
                        ? Optional.of("its agent has been unreachable for %s s, so the outcome is unknown"
                                .formatted(AGENT_TIMEOUT.toSeconds()))
                        : Optional.empty())
                .map(this::withdrawn);
    }

    private boolean commitsWait() {
        return context.state()
                .leader()
                .flatMap(leader -> context.observed().node(leader.instance()).currentReport())
                .filter(AgentReport::commitsWait)
                .isPresent();
    }

    /**
     * Whether a standby that is being removed may have acknowledged commits that no other standby has; also while etcd's record is unknown. If the
     * journal has chosen no set to replace it, there is nothing to wait for, and the copy of an unsuspected primary has to do.
     */
    public static boolean mayHoldOnlyCopy(DecisionContext context, InstanceId standby) {
        var state = context.state();
        if (!state.isQuorum() || state.leader().isEmpty()) {
            return false;
        }
        var chosen = state.standbys().standbys();
        if ((chosen.isEmpty() || chosen.contains(standby))
                && state.suspicion().isEmpty()
                && state.change().isEmpty()) {
            return false;
        }
        return context.observed()
                .standbysOf(state.leader().get().epoch())
                .map(stored -> stored.record().inForce().stream()
                        .anyMatch(set -> set.standbys().contains(standby)))
                .orElse(true);
    }

    @Override
    public Optional<Ending> abort() {
        var loses = switch (task.kind()) {
            case RESTART, REINIT, REMOVE, REMOVE_WITH_DATA -> Ending.NOTHING;
            case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE ->
                "the work of this " + task.kind().word();
            case TAKE_OVER -> "the work of its backup";
        };
        return Optional.of(Ending.atOnce(loses + left(), withdrawn(Ending.BY_OPERATOR)));
    }

    /** Completes an overdue removal. The agent is retired, so the server must not be able to accept writes. */
    @Override
    public Optional<Ending> force() {
        var isHarmless = context.observed()
                .node(instance)
                .currentReport()
                .filter(report ->
                        report.heldEpoch().isEmpty() && !report.postgres().mayBeWritable())
                .isPresent();
        return Optional.of(Ending.atOnce(
                        "no commit; %s is removed although its PostgreSQL has not stopped".formatted(instance),
                        new InstanceTaskCompleted(task.operation(), instance, context.now()),
                        new InstanceRemoved(instance, false, context.now())))
                .filter(_ -> task.kind() == TaskKind.REMOVE
                        && isHarmless
                        && context.now().isAfter(progress().deadline()));
    }

    @Override
    public List<ClusterEvent> supersededBy(ClusterCommand command) {
        var why = "superseded by a "
                + (command instanceof ClusterCommand.RemoveInstance ? TaskKind.REMOVE.word() : command.word());
        // A removal stops the server that a restart or a reinit would bring back.
        return List.of(stage() == Admission.Stage.RESTART_OR_REINIT ? failed(why) : withdrawn(why));
    }

    private String left() {
        return OperationEndings.sideEffects(instance, task.kind(), false);
    }

    private ClusterEvent withdrawn(String why) {
        return failed(why + left());
    }

    private ClusterEvent failed(String why) {
        return new InstanceTaskFailed(task.operation(), instance, why, context.now());
    }
}
