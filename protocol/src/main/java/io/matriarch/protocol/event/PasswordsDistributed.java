package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The agents of all running servers have both replication passwords, so the primary may set the new passwords. */
public record PasswordsDistributed(OperationId operation, Instant at) implements ClusterEvent {}
