package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of a rotation of the system passwords. */
public interface RotationEvents {

    /**
     * The agents are given the next replication password beside the current one. No role has changed yet.
     *
     * @param roles whose passwords will change
     * @param note why the monitoring role is not among them
     */
    record PasswordRotationStarted(OperationId operation, List<RoleName> roles, Optional<String> note, Instant at)
            implements ClusterEvent {
        public PasswordRotationStarted {
            roles = List.copyOf(roles);
        }
    }

    /** The agents of all running servers have both replication passwords, so the primary may set the new passwords. */
    record PasswordsDistributed(OperationId operation, Instant at) implements ClusterEvent {}

    /**
     * The primary has set the new passwords.
     *
     * @param pending instances that have not confirmed them; each gets them when an orchestrator next reaches its agent
     */
    record PasswordRotationCompleted(OperationId operation, List<InstanceId> pending, Instant at)
            implements ClusterEvent {
        public PasswordRotationCompleted {
            pending = List.copyOf(pending);
        }
    }

    /** Before {@link PasswordsDistributed} the old passwords stay. After it the agents go on trying to set the new ones. */
    record PasswordRotationAbandoned(OperationId operation, String reason, Instant at) implements ClusterEvent {}
}
