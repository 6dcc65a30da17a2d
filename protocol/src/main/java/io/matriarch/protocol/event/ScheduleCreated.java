package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Maintenance;
import java.time.Instant;

/** An operation is to start at {@code due}. */
public record ScheduleCreated(OperationId schedule, Maintenance what, Instant due, Instant at)
        implements ClusterEvent {}
