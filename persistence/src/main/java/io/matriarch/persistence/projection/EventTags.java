package io.matriarch.persistence.projection;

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
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Tags for finding events across clusters. They are stored, so add tags and never change one. */
public final class EventTags {

    /** Every event of every cluster. */
    public static final String CLUSTER_EVENT = "cluster-event";

    /** The bootstrap of the first primary. */
    public static final String BOOTSTRAP = "bootstrap";

    /** Failovers, from the suspicion to the result or refusal. */
    public static final String FAILOVER = "failover";

    /** Switchovers. */
    public static final String SWITCHOVER = "switchover";

    /** Added and removed instances. */
    public static final String MEMBERSHIP = "membership";

    /** Tasks of single instances. */
    public static final String TASK = "task";

    /** Declarations and commands for a whole cluster. */
    public static final String ADMINISTRATION = "administration";

    private EventTags() {}

    /** The tags of an event, the most general first. */
    public static SequencedSet<String> of(ClusterEvent event) {
        return Collections.unmodifiableSequencedSet(new LinkedHashSet<>(List.of(CLUSTER_EVENT, kind(event))));
    }

    private static String kind(ClusterEvent event) {
        return switch (event) {
            case BootstrapStarted e -> BOOTSTRAP;
            case BootstrapCompleted e -> BOOTSTRAP;
            case LeaderSuspected e -> FAILOVER;
            case LeaderRecovered e -> FAILOVER;
            case LeaderRestartOrdered e -> FAILOVER;
            case FailoverDeferred e -> FAILOVER;
            case FailoverRefused e -> FAILOVER;
            case RevocationStarted e -> FAILOVER;
            case RevocationAbandoned e -> FAILOVER;
            case FailoverStarted e -> FAILOVER;
            case PromotionStarted e -> FAILOVER;
            case SiteSwitchAdvanced _, SiteSwitchEnded _, SiteRoleChanged _ -> SWITCHOVER;
            case FailoverCompleted e -> FAILOVER;
            case LeaderPromoted e -> FAILOVER;
            case FailoverAbandoned e -> FAILOVER;
            case SwitchoverStarted e -> SWITCHOVER;
            case SwitchoverPrepared e -> SWITCHOVER;
            case SwitchoverLeaderStopped e -> SWITCHOVER;
            case SwitchoverCompleted e -> SWITCHOVER;
            case SwitchoverAbandoned e -> SWITCHOVER;
            case InstanceAdded e -> MEMBERSHIP;
            case InstanceRemoved e -> MEMBERSHIP;
            case InstanceRedeclared e -> MEMBERSHIP;
            case InstanceJoined e -> MEMBERSHIP;
            case InstanceLost e -> MEMBERSHIP;
            case InstanceHealthChanged e -> MEMBERSHIP;
            case InstanceRebuildStarted _,
                    InstanceRebuildRefused _,
                    DiskStageReached _,
                    PageDamageChanged _,
                    HostSoftwareChanged _,
                    HostWorkChanged _ -> MEMBERSHIP;
            case JobStarted _, BranchOpened _, JobEnded _, ArchiveGapFound _, SystemRestored _ -> TASK;
            case EtcdMoveAdvanced _, EtcdMoveEnded _, TerminationDecided _, ClockCorrected _ -> ADMINISTRATION;
            case CatalogChangeOrdered _, CatalogChanged _, CatalogChangeAbandoned _, CatalogRepaired _ ->
                ADMINISTRATION;
            case ConsumerStopped _, ConsumerUnverified _, SessionEndOrdered _ -> ADMINISTRATION;
            case StandbySetChosen e -> MEMBERSHIP;
            case InstanceTaskStarted e -> TASK;
            case InstanceTaskCompleted e -> TASK;
            case InstanceTaskFailed e -> TASK;
            case RolloutStarted e -> ADMINISTRATION;
            case ScheduleCreated _,
                    ScheduleTriggered _,
                    ScheduleCancelled _,
                    ScheduleSkipped _,
                    InstanceReloadOrdered _ -> ADMINISTRATION;
            case RolloutCompleted e -> ADMINISTRATION;
            case RolloutAbandoned e -> ADMINISTRATION;
            case ImportStarted _, ImportAdvanced _, ImportEnded _ -> ADMINISTRATION;
            case MajorUpgradeStarted e -> ADMINISTRATION;
            case MajorUpgradeStepEnded e -> ADMINISTRATION;
            case MajorUpgradeAdvanced e -> ADMINISTRATION;
            case MajorUpgradeEnded e -> ADMINISTRATION;
            case PasswordRotationStarted e -> ADMINISTRATION;
            case PasswordsDistributed e -> ADMINISTRATION;
            case PasswordRotationCompleted e -> ADMINISTRATION;
            case PasswordRotationAbandoned e -> ADMINISTRATION;
            case ClusterRegistered e -> ADMINISTRATION;
            case ClusterReconfigured e -> ADMINISTRATION;
            case ClusterPaused e -> ADMINISTRATION;
            case ClusterResumed e -> ADMINISTRATION;
            case AgentDecisionsImported e -> ADMINISTRATION;
            case CommandRefused e -> ADMINISTRATION;
            case HandoverStarted e -> ADMINISTRATION;
            case HandoverProgressed e -> ADMINISTRATION;
            case HandoverEnded e -> ADMINISTRATION;
            case ClusterRemovalStarted e -> ADMINISTRATION;
            case ClusterRemoved e -> ADMINISTRATION;
            case JournalOutdated e -> ADMINISTRATION;
            case ClusterAdopted e -> ADMINISTRATION;
        };
    }
}
