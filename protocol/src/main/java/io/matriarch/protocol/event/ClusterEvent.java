package io.matriarch.protocol.event;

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
