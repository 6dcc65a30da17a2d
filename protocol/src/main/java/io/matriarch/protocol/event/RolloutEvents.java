package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.rollout.RestartScope;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of rolling restarts and of scheduled maintenance. */
public interface RolloutEvents {

    /**
     * A rollout has begun. It reloads the parameters where that is enough, and otherwise restarts one instance at a time.
     *
     * @param parameters the names of the changed parameters; empty if it only applies pending restarts
     * @param restart present if an operator has asked for a rolling restart or a minor upgrade
     */
    record RolloutStarted(
            OperationId operation,
            List<String> parameters,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartPlan> restart,
            Instant at)
            implements ClusterEvent {
        public RolloutStarted {
            parameters = List.copyOf(parameters);
        }

        /** Of changed parameters. */
        public RolloutStarted(OperationId operation, List<String> parameters, Instant at) {
            this(operation, parameters, Optional.empty(), at);
        }
    }

    /** An operation is to start at {@code due}. */
    record ScheduleCreated(OperationId schedule, Maintenance what, Instant due, Instant at) implements ClusterEvent {}

    /**
     * A scheduled operation is due; the events that start it follow at once.
     *
     * @param operation absent if there was nothing to do
     */
    record ScheduleTriggered(
            OperationId schedule,
            Maintenance what,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<OperationId> operation,
            Instant at)
            implements ClusterEvent {}

    /** An operator has cancelled a scheduled operation. */
    record ScheduleCancelled(OperationId schedule, Maintenance what, Instant at) implements ClusterEvent {}

    /** A scheduled operation could not start on time, and will not be tried again. */
    record ScheduleSkipped(OperationId schedule, Maintenance what, String reason, Instant at) implements ClusterEvent {}

    /**
     * Every instance that can be reached has the declared parameters.
     *
     * @param restarted the instances that were restarted, sorted by name
     * @param scope present for a rolling restart or a minor upgrade
     */
    record RolloutCompleted(
            OperationId operation,
            List<InstanceId> restarted,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartScope> scope,
            Instant at)
            implements ClusterEvent {
        public RolloutCompleted {
            restarted = List.copyOf(restarted);
        }
    }

    /** A rollout is aborted, for example because PostgreSQL rejects a parameter or an instance did not come back. */
    record RolloutAbandoned(
            OperationId operation,
            String reason,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartScope> scope,
            Instant at)
            implements ClusterEvent {}
}
