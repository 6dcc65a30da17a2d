package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.List;

/**
 * The primary has set the new passwords.
 *
 * @param pending instances that have not confirmed them; each gets them when an orchestrator next reaches its agent
 */
public record PasswordRotationCompleted(OperationId operation, List<InstanceId> pending, Instant at)
        implements ClusterEvent {
    public PasswordRotationCompleted {
        pending = List.copyOf(pending);
    }
}
