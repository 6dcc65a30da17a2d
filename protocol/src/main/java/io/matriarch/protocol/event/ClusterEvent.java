package io.matriarch.protocol.event;

import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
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
import java.time.Instant;

/**
 * A fact in the life of a cluster. Every permitted type is written under a manifest of its own; see the persistence module.
 */
public sealed interface ClusterEvent
        permits ClusterRegistered,
                ClusterReconfigured,
                InstanceAdded,
                InstanceRemoved,
                InstanceRedeclared,
                BootstrapStarted,
                BootstrapCompleted,
                InstanceJoined,
                InstanceLost,
                InstanceHealthChanged,
                InstanceRebuildStarted,
                InstanceRebuildRefused,
                DiskStageReached,
                SiteSwitchAdvanced,
                SiteSwitchEnded,
                SiteRoleChanged,
                JobStarted,
                BranchOpened,
                JobEnded,
                ArchiveGapFound,
                PageDamageChanged,
                HostSoftwareChanged,
                HostWorkChanged,
                SystemRestored,
                CatalogChangeOrdered,
                CatalogChanged,
                CatalogChangeAbandoned,
                EtcdMoveAdvanced,
                EtcdMoveEnded,
                TerminationDecided,
                ClockCorrected,
                CatalogRepaired,
                ConsumerStopped,
                ConsumerUnverified,
                SessionEndOrdered,
                LeaderSuspected,
                LeaderRecovered,
                LeaderRestartOrdered,
                FailoverDeferred,
                FailoverRefused,
                RevocationStarted,
                RevocationAbandoned,
                FailoverStarted,
                LeaderPromoted,
                FailoverCompleted,
                FailoverAbandoned,
                StandbySetChosen,
                SwitchoverStarted,
                SwitchoverLeaderStopped,
                SwitchoverPrepared,
                SwitchoverCompleted,
                SwitchoverAbandoned,
                InstanceTaskStarted,
                InstanceTaskCompleted,
                InstanceTaskFailed,
                RolloutStarted,
                ScheduleCreated,
                ScheduleTriggered,
                ScheduleCancelled,
                ScheduleSkipped,
                InstanceReloadOrdered,
                ImportStarted,
                ImportAdvanced,
                ImportEnded,
                MajorUpgradeStarted,
                MajorUpgradeStepEnded,
                MajorUpgradeAdvanced,
                MajorUpgradeEnded,
                RolloutCompleted,
                PasswordRotationStarted,
                PasswordsDistributed,
                PasswordRotationCompleted,
                PasswordRotationAbandoned,
                RolloutAbandoned,
                PromotionStarted,
                ClusterPaused,
                ClusterResumed,
                CommandRefused,
                AgentDecisionsImported,
                HandoverStarted,
                HandoverProgressed,
                HandoverEnded,
                ClusterRemovalStarted,
                ClusterRemoved,
                JournalOutdated,
                ClusterAdopted {

    /** When it happened, by the clock of the orchestrator that wrote it. */
    Instant at();
}
