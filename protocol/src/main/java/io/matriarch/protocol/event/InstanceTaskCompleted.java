package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** A task on one instance has succeeded. */
public record InstanceTaskCompleted(OperationId operation, InstanceId instance, Instant at) implements ClusterEvent {}
