package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.event.RotationEvents.PasswordsDistributed;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.simulator.fault.Moment;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Optional;

/** Maps a trace event to the trigger that faults can wait for. */
final class Moments {

    private Moments() {}

    static Optional<Moment> of(TraceEvent traceEvent) {
        return switch (traceEvent) {
            case TraceEvent.PledgeSaved _ -> Optional.of(Moment.PLEDGED);
            case TraceEvent.CeasedToBeWritable _ -> Optional.of(Moment.WRITES_ENDED);
            case TraceEvent.KeyGone _ -> Optional.of(Moment.KEY_GONE);
            case TraceEvent.KeyTaken _ -> Optional.of(Moment.KEY_TAKEN);
            case TraceEvent.BecameWritable _ -> Optional.of(Moment.PROMOTED);
            case TraceEvent.StreamingBegan _ -> Optional.of(Moment.STREAMING);
            case TraceEvent.EventPersisted persisted -> of(persisted.event());
            case TraceEvent.AgentDecided(var _, var entry) ->
                entry.events().isEmpty()
                        ? Optional.of(Moment.DECIDER_ACQUIRED)
                        : of(entry.events().getLast());
            default -> Optional.empty();
        };
    }

    private static Optional<Moment> of(ClusterEvent event) {
        return switch (event) {
            case RevocationStarted _, FailoverStarted _, SwitchoverPrepared _ -> Optional.of(Moment.DECIDED);
            case SwitchoverLeaderStopped _ -> Optional.of(Moment.HANDED_OVER);
            case BootstrapCompleted _, LeaderPromoted _, FailoverCompleted _, SwitchoverCompleted _ ->
                Optional.of(Moment.COMPLETED);
            case RevocationAbandoned _, FailoverAbandoned _, SwitchoverAbandoned _ -> Optional.of(Moment.ABANDONED);
            case InstanceTaskStarted _ -> Optional.of(Moment.TASK_STARTED);
            case InstanceTaskCompleted _ -> Optional.of(Moment.TASK_COMPLETED);
            case RolloutStarted _ -> Optional.of(Moment.ROLLOUT_STARTED);
            case PasswordRotationStarted _ -> Optional.of(Moment.ROTATION_STARTED);
            case PasswordsDistributed _ -> Optional.of(Moment.PASSWORDS_DISTRIBUTED);
            case ScheduleCreated _ -> Optional.of(Moment.SCHEDULE_CREATED);
            case ScheduleTriggered _ -> Optional.of(Moment.SCHEDULE_TRIGGERED);
            case ClusterRemovalStarted _ -> Optional.of(Moment.REMOVAL_STARTED);
            case MajorUpgradeStarted _ -> Optional.of(Moment.UPGRADE_CHECKING);
            case MajorUpgradeAdvanced e ->
                Optional.of(Moment.valueOf("UPGRADE_" + e.phase().name()));
            case HandoverStarted e ->
                Optional.of(Moment.valueOf("HANDOVER_" + e.step().name()));
            case HandoverProgressed e ->
                Optional.of(Moment.valueOf("HANDOVER_" + e.step().name()));
            case HandoverEnded _ -> Optional.of(Moment.HANDOVER_ENDED);
            default -> Optional.empty();
        };
    }
}
