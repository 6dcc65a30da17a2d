package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** Before {@link PasswordsDistributed} the old passwords stay. After it the agents go on trying to set the new ones. */
public record PasswordRotationAbandoned(OperationId operation, String reason, Instant at) implements ClusterEvent {}
