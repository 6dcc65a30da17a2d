package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Maintenance;
import java.time.Instant;

/** An operator has cancelled a scheduled operation. */
public record ScheduleCancelled(OperationId schedule, Maintenance what, Instant at) implements ClusterEvent {}
