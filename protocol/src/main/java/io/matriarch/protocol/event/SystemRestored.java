package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import java.time.Instant;

/** The primary runs on a backup of another major version. The other members are cloned from it. */
public record SystemRestored(
        OperationId operation, InstanceId primary, SystemIdentifier system, int majorVersion, Instant at)
        implements ClusterEvent {}
