package io.matriarch.app.cli.operation;

import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerUnverified;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveAdvanced;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.InstanceEvents.InstanceReloadOrdered;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JobEvents.ArchiveGapFound;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.JournalEvents.ClockCorrected;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleSkipped;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationAbandoned;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationCompleted;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.event.RotationEvents.PasswordsDistributed;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;

/** How an operation ended. */
public sealed interface OperationEnd {

    record Done() implements OperationEnd {}

    record Failed(String reason) implements OperationEnd {}

    /** Empty if {@code event} does not end {@code operation}. */
    static Optional<OperationEnd> of(OperationId operation, ClusterEvent event) {
        return switch (event) {
            case BootstrapCompleted e -> done(operation, e.operation());
            case FailoverCompleted e -> done(operation, e.operation());
            case FailoverAbandoned e -> failed(operation, e.operation(), e.reason());
            case RevocationAbandoned e -> failed(operation, e.operation(), e.reason());
            case SwitchoverCompleted e -> done(operation, e.operation());
            case SwitchoverAbandoned e -> failed(operation, e.operation(), e.reason());
            case InstanceTaskCompleted e -> done(operation, e.operation());
            case InstanceTaskFailed e -> failed(operation, e.operation(), e.reason());
            case MajorUpgradeEnded e ->
                e.succeeded() ? done(operation, e.operation()) : failed(operation, e.operation(), e.summary());
            case MajorUpgradeStarted _, MajorUpgradeStepEnded _, MajorUpgradeAdvanced _ -> Optional.empty();
            case ImportEnded e ->
                e.succeeded() ? done(operation, e.operation()) : failed(operation, e.operation(), e.summary());
            case ImportStarted _, ImportAdvanced _ -> Optional.empty();
            case SiteSwitchEnded e ->
                e.succeeded() ? done(operation, e.operation()) : failed(operation, e.operation(), e.summary());
            case SiteSwitchAdvanced _, SiteRoleChanged _ -> Optional.empty();
            case EtcdMoveEnded e ->
                e.succeeded() ? done(operation, e.operation()) : failed(operation, e.operation(), e.summary());
            case EtcdMoveAdvanced _, TerminationDecided _, ClockCorrected _ -> Optional.empty();
            case RolloutCompleted e -> done(operation, e.operation());
            case RolloutAbandoned e -> failed(operation, e.operation(), e.reason());
            case PasswordRotationCompleted e -> done(operation, e.operation());
            case PasswordRotationAbandoned e -> failed(operation, e.operation(), e.reason());
            case PasswordRotationStarted e -> Optional.empty();
            case PasswordsDistributed e -> Optional.empty();
            case HandoverStarted e -> Optional.empty();
            case HandoverProgressed e -> Optional.empty();
            case HandoverEnded e ->
                e.failure().isPresent()
                        ? failed(operation, e.operation(), e.failure().get())
                        : done(operation, e.operation());
            case ClusterRemoved e -> done(operation, e.operation());
            case ClusterRemovalStarted e ->
                e.operation().equals(operation)
                        ? Optional.empty()
                        : Optional.of(new Failed("the cluster is being removed"));
            case ClusterAdopted e ->
                e.abandoned().contains(operation)
                        ? Optional.of(new Failed("the journal was older than the cluster; see matriarch events"))
                        : Optional.empty();
            case JournalOutdated e -> Optional.empty();
            case BootstrapStarted e -> Optional.empty();
            case ClusterRegistered e -> Optional.empty();
            case ClusterReconfigured e -> Optional.empty();
            case ClusterPaused e -> Optional.empty();
            case ClusterResumed e -> Optional.empty();
            case AgentDecisionsImported e -> Optional.empty();
            case CommandRefused e -> Optional.empty();
            case FailoverDeferred e -> Optional.empty();
            case FailoverRefused e -> Optional.empty();
            case FailoverStarted e -> Optional.empty();
            case PromotionStarted e -> Optional.empty();
            case RevocationStarted e -> Optional.empty();
            case RolloutStarted e -> Optional.empty();
            case ScheduleCreated _,
                    ScheduleTriggered _,
                    ScheduleCancelled _,
                    ScheduleSkipped _,
                    InstanceReloadOrdered _ -> Optional.empty();
            case StandbySetChosen e -> Optional.empty();
            case InstanceAdded e -> Optional.empty();
            case InstanceJoined e -> Optional.empty();
            case ConsumerStopped _, ConsumerUnverified _, SessionEndOrdered _ -> Optional.empty();
            case InstanceLost e -> Optional.empty();
            case InstanceHealthChanged e -> Optional.empty();
            case InstanceRebuildStarted _, InstanceRebuildRefused _, DiskStageReached _ -> Optional.empty();
            case CatalogChangeOrdered _, CatalogChanged _, CatalogChangeAbandoned _, CatalogRepaired _ ->
                Optional.empty();
            case JobStarted _, BranchOpened _, JobEnded _, ArchiveGapFound _, PageDamageChanged _, SystemRestored _ ->
                Optional.empty();
            case HostSoftwareChanged _, HostWorkChanged _ -> Optional.empty();
            case InstanceRedeclared e -> Optional.empty();
            case InstanceRemoved e -> Optional.empty();
            case InstanceTaskStarted e -> Optional.empty();
            case LeaderRecovered e -> Optional.empty();
            case LeaderPromoted e -> Optional.empty();
            case LeaderRestartOrdered e -> Optional.empty();
            case LeaderSuspected e -> Optional.empty();
            case SwitchoverPrepared e -> Optional.empty();
            case SwitchoverLeaderStopped e -> Optional.empty();
            case SwitchoverStarted e -> Optional.empty();
        };
    }

    /** What the last event of an operation means for its {@code abort}. A script that is told of a cancelled move may shut the new etcd down. */
    static OperationEnd ofAbort(ClusterEvent last) {
        return last instanceof EtcdMoveEnded move && move.succeeded() ? new Failed(move.summary()) : new Done();
    }

    private static Optional<OperationEnd> done(OperationId wanted, OperationId ended) {
        return ended.equals(wanted) ? Optional.of(new Done()) : Optional.empty();
    }

    private static Optional<OperationEnd> failed(OperationId wanted, OperationId ended, String reason) {
        return ended.equals(wanted) ? Optional.of(new Failed(reason)) : Optional.empty();
    }
}
