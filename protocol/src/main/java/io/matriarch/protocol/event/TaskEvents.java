package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.member.TaskKind;
import java.time.Instant;
import java.util.Optional;

/** The events of restarts, clones, backups and restores. */
public interface TaskEvents {

    /** The primary runs on a backup of another major version. The other members are cloned from it. */
    record SystemRestored(
            OperationId operation, InstanceId primary, SystemIdentifier system, int majorVersion, Instant at)
            implements ClusterEvent {}

    /**
     * A task on one instance has begun.
     *
     * @param reason present unless an operator asked for this very task
     * @param restoration the target of a restore
     */
    record InstanceTaskStarted(
            OperationId operation,
            InstanceId instance,
            TaskKind kind,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> reason,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreSpec> restoration,
            Instant at)
            implements ClusterEvent {

        /** One that an operator has asked for. */
        public InstanceTaskStarted(OperationId operation, InstanceId instance, TaskKind kind, Instant at) {
            this(operation, instance, kind, Optional.empty(), Optional.empty(), at);
        }

        /** A point-in-time recovery in a separate data directory. */
        public static InstanceTaskStarted restore(
                OperationId operation, InstanceId instance, RestoreSpec restoration, Instant at) {
            return new InstanceTaskStarted(
                    operation, instance, TaskKind.RESTORE, Optional.empty(), Optional.of(restoration), at);
        }

        /** The same with a reason. */
        public InstanceTaskStarted because(String why) {
            return new InstanceTaskStarted(operation, instance, kind, Optional.of(why), restoration, at);
        }
    }

    /** A task on one instance has succeeded. */
    record InstanceTaskCompleted(OperationId operation, InstanceId instance, Instant at) implements ClusterEvent {}

    /** A task on one instance has failed, and is not retried. */
    record InstanceTaskFailed(OperationId operation, InstanceId instance, String reason, Instant at)
            implements ClusterEvent {}
}
