package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** A task on one instance has failed, and is not retried. */
public record InstanceTaskFailed(OperationId operation, InstanceId instance, String reason, Instant at)
        implements ClusterEvent {}
