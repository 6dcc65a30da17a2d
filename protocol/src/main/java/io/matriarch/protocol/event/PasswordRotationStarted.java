package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The agents are given the next replication password beside the current one. No role has changed yet.
 *
 * @param roles whose passwords will change
 * @param note why the monitoring role is not among them
 */
public record PasswordRotationStarted(OperationId operation, List<RoleName> roles, Optional<String> note, Instant at)
        implements ClusterEvent {
    public PasswordRotationStarted {
        roles = List.copyOf(roles);
    }
}
