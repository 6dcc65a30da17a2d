package io.matriarch.persistence.projection;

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
            case ConsumerStopped _, ConsumerUnverified _ -> ADMINISTRATION;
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
