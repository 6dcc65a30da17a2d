package io.matriarch.core.plan;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.handover.HandoverOperation;
import io.matriarch.core.host.HostOperation;
import io.matriarch.core.host.HostProgress;
import io.matriarch.core.instance.RemovalOperation;
import io.matriarch.core.instance.TaskOperation;
import io.matriarch.core.journal.OutdatedJournalOperation;
import io.matriarch.core.leadership.LeaderChangeOperation;
import io.matriarch.core.leadership.PendingFailover;
import io.matriarch.core.replication.CommitWait;
import io.matriarch.core.rollout.RolloutOperation;
import io.matriarch.core.rollout.ScheduledOperation;
import io.matriarch.core.upgrade.UpgradeOperation;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.wal.Destruction;
import java.util.Optional;

/** The running operations that a command ends on its way. It reads the draft, so it comes after the command's steps. */
record EndedOperations(CommandDecider decider, PlanDraft plan, ClusterCommand command) {

    void describe() {
        var left = decider.running(plan.before.withState(plan.after())).stream()
                .map(Operation::id)
                .toList();
        var running = decider.running(plan.before).stream()
                .filter(one -> !isWait(one))
                .toList();
        var ended = running.stream().filter(one -> !left.contains(one.id())).toList();
        for (var operation : running) {
            var isEnded = ended.stream().anyMatch(one -> one.id().equals(operation.id()) || operation.includes(one));
            if (isEnded && operation.stage() == Admission.Stage.BRANCH) {
                plan.clients("connections to branch %s are closed", operation.id());
                plan.destroy(
                        Destruction.Kind.DATA_DIRECTORY, "branch %s, with all that was written to it", operation.id());
            }
            if (!isPurpose(operation) && (isEnded || endsLater(operation))) {
                plan.harm(Harm.Kind.ENDS_OPERATION, subject(operation), sentence(operation, isEnded));
            } else if (operation instanceof UpgradeOperation && holdsUpRehearsal()) {
                plan.warn("%s is refused if this command is still at work a minute after its rehearsal"
                        .formatted(operation.title()));
            } else if (operation instanceof ScheduledOperation scheduled && !isEnded) {
                restartOfSuccessor(scheduled.schedule().what());
            }
        }
    }

    /** It was planned for a standby, where it stops no commits. */
    private void restartOfSuccessor(Maintenance what) {
        if (what instanceof Maintenance.Restart restart
                && plan.replacesPrimary()
                && plan.promoted().equals(Optional.of(restart.instance()))
                && !plan.state().isStandby()) {
            plan.harm(
                    Harm.Kind.STOPS_COMMITS,
                    restart.instance(),
                    "%s becomes the primary, so nothing is written during its scheduled restart"
                            .formatted(restart.instance()));
        }
    }

    /** No work is lost when one of these ends. */
    private static boolean isWait(Operation operation) {
        return operation instanceof PendingFailover
                || operation instanceof CommitWait
                || (operation instanceof HostOperation && operation.isIdle());
    }

    /** Failovers follow one another while no server starts, so consent to end one holds for the next. */
    private static String subject(Operation operation) {
        return operation instanceof LeaderChangeOperation && operation.kind().equals("failover")
                ? operation.kind()
                : operation.id().value();
    }

    private static String sentence(Operation operation, boolean atOnce) {
        var name = "%s (%s)".formatted(operation.title(), operation.id());
        if (operation instanceof ScheduledOperation) {
            return name + " will not run";
        }
        return (atOnce ? "ends a running operation: " : "ends a running operation, unless it finishes first: ") + name;
    }

    /** Whether the command is there to end or continue that operation. Its steps say so then. */
    private boolean isPurpose(Operation operation) {
        return switch (command) {
            case ClusterCommand.Abort abort ->
                decider.meantBy(plan.before, abort).stream()
                        .anyMatch(one -> one.id().equals(operation.id()));
            case ClusterCommand.CancelSchedule _ -> operation instanceof ScheduledOperation;
            case ClusterCommand.AbortRestart _ -> operation instanceof RolloutOperation;
            case ClusterCommand.UpgradeMajor _ -> operation instanceof UpgradeOperation;
            case ClusterCommand.Resume _, ClusterCommand.Release _ -> operation instanceof HandoverOperation;
            case ClusterCommand.RemoveCluster _ -> operation instanceof RemovalOperation;
            case ClusterCommand.Failover _ -> operation instanceof OutdatedJournalOperation;
            case ClusterCommand.Host(var _, var request, var _) ->
                operation instanceof HostOperation && !(request instanceof HostRequest.Replace);
            default -> false;
        };
    }

    /** Whether it cannot go on once the command has had its effect. */
    private boolean endsLater(Operation operation) {
        var isReleased = plan.events(HandoverStarted.class)
                .anyMatch(started -> !started.kind().adopts());
        return switch (operation) {
            case ScheduledOperation scheduled ->
                isReleased || isVoid(scheduled.schedule().what());
            case HostOperation host -> isReleased || host.hosts().stream().anyMatch(this::losesMember);
            case TaskOperation task -> !waitsForOthers() && isOvertaken(task);
            case UpgradeOperation _ -> spoilsRehearsal();
            default -> false;
        };
    }

    /** The turn of a host comes only when no other operation is at work. */
    private boolean waitsForOthers() {
        return command instanceof ClusterCommand.Host(var _, var request, var _)
                && !(request instanceof HostRequest.Promote);
    }

    private boolean isOvertaken(TaskOperation task) {
        var kind = task.task().kind();
        return kind.isBackup()
                ? plan.replacesPrimary() || plan.restarts(task.instance())
                : kind == TaskKind.RESTORE && plan.promoted().isPresent();
    }

    private boolean isVoid(Maintenance what) {
        return switch (what) {
            case Maintenance.Switchover(var from, var to) ->
                (plan.replacesPrimary()
                                && (from.filter(plan.state()::isLedBy).isPresent() || to.equals(plan.promoted())))
                        || to.filter(plan::removes).isPresent();
            case Maintenance.Restart restart -> plan.removes(restart.instance());
            case Maintenance.RollingRestart _, Maintenance.Reload _ -> false;
        };
    }

    private boolean losesMember(HostProgress host) {
        return plan.removes(host.member().id())
                || host.work().order().successor().filter(plan::removes).isPresent();
    }

    /** An upgrade goes offline only with the primary, the fallback and the members that it has checked. */
    private boolean spoilsRehearsal() {
        var addsMember = plan.events(InstanceAdded.class).findAny().isPresent();
        return rehearsed()
                .filter(upgrade -> (plan.replacesPrimary() && !waitsForOthers())
                        || (!upgrade.dryRun()
                                && (addsMember
                                        || upgrade.fallback()
                                                .filter(plan::removes)
                                                .isPresent())))
                .isPresent();
    }

    private boolean holdsUpRehearsal() {
        var before = decider.running(plan.before).stream().map(Operation::id).toList();
        return rehearsed().filter(upgrade -> !upgrade.dryRun()).isPresent()
                && decider.refusal(
                                plan.before.withState(plan.after()),
                                Requested.UPGRADE,
                                other -> !before.contains(other.id()))
                        .isPresent();
    }

    /** The major upgrade that has not stopped the cluster yet. */
    private Optional<UpgradePlan> rehearsed() {
        return plan.state()
                .majorUpgrade()
                .filter(upgrade ->
                        upgrade.phase() == UpgradePhase.CHECKING || upgrade.phase() == UpgradePhase.REHEARSING)
                .map(MajorUpgrade::plan);
    }
}
