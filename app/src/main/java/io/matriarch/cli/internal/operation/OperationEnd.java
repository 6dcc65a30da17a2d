package io.matriarch.cli.internal.operation;

import io.matriarch.protocol.event.AgentDecisionsImported;
import io.matriarch.protocol.event.ArchiveGapFound;
import io.matriarch.protocol.event.BootstrapCompleted;
import io.matriarch.protocol.event.BootstrapStarted;
import io.matriarch.protocol.event.BranchOpened;
import io.matriarch.protocol.event.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogChanged;
import io.matriarch.protocol.event.CatalogRepaired;
import io.matriarch.protocol.event.ClockCorrected;
import io.matriarch.protocol.event.ClusterAdopted;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ClusterPaused;
import io.matriarch.protocol.event.ClusterReconfigured;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.event.ClusterRemovalStarted;
import io.matriarch.protocol.event.ClusterRemoved;
import io.matriarch.protocol.event.ClusterResumed;
import io.matriarch.protocol.event.CommandRefused;
import io.matriarch.protocol.event.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerUnverified;
import io.matriarch.protocol.event.DiskStageReached;
import io.matriarch.protocol.event.EtcdMoveAdvanced;
import io.matriarch.protocol.event.EtcdMoveEnded;
import io.matriarch.protocol.event.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverCompleted;
import io.matriarch.protocol.event.FailoverDeferred;
import io.matriarch.protocol.event.FailoverRefused;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.HandoverEnded;
import io.matriarch.protocol.event.HandoverProgressed;
import io.matriarch.protocol.event.HandoverStarted;
import io.matriarch.protocol.event.HostSoftwareChanged;
import io.matriarch.protocol.event.HostWorkChanged;
import io.matriarch.protocol.event.InstanceAdded;
import io.matriarch.protocol.event.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceJoined;
import io.matriarch.protocol.event.InstanceLost;
import io.matriarch.protocol.event.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceRebuildStarted;
import io.matriarch.protocol.event.InstanceRedeclared;
import io.matriarch.protocol.event.InstanceReloadOrdered;
import io.matriarch.protocol.event.InstanceRemoved;
import io.matriarch.protocol.event.InstanceTaskCompleted;
import io.matriarch.protocol.event.InstanceTaskFailed;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.JobEnded;
import io.matriarch.protocol.event.JobStarted;
import io.matriarch.protocol.event.JournalOutdated;
import io.matriarch.protocol.event.LeaderPromoted;
import io.matriarch.protocol.event.LeaderRecovered;
import io.matriarch.protocol.event.LeaderRestartOrdered;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.MajorUpgradeEnded;
import io.matriarch.protocol.event.MajorUpgradeStarted;
import io.matriarch.protocol.event.MajorUpgradeStepEnded;
import io.matriarch.protocol.event.PageDamageChanged;
import io.matriarch.protocol.event.PasswordRotationAbandoned;
import io.matriarch.protocol.event.PasswordRotationCompleted;
import io.matriarch.protocol.event.PasswordRotationStarted;
import io.matriarch.protocol.event.PasswordsDistributed;
import io.matriarch.protocol.event.PromotionStarted;
import io.matriarch.protocol.event.RevocationAbandoned;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.event.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutCompleted;
import io.matriarch.protocol.event.RolloutStarted;
import io.matriarch.protocol.event.ScheduleCancelled;
import io.matriarch.protocol.event.ScheduleCreated;
import io.matriarch.protocol.event.ScheduleSkipped;
import io.matriarch.protocol.event.ScheduleTriggered;
import io.matriarch.protocol.event.SiteRoleChanged;
import io.matriarch.protocol.event.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteSwitchEnded;
import io.matriarch.protocol.event.StandbySetChosen;
import io.matriarch.protocol.event.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverStarted;
import io.matriarch.protocol.event.SystemRestored;
import io.matriarch.protocol.event.TerminationDecided;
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
            case ConsumerStopped _, ConsumerUnverified _ -> Optional.empty();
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
