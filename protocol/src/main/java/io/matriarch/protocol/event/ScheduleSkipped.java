package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Maintenance;
import java.time.Instant;

/** A scheduled operation could not start on time, and will not be tried again. */
public record ScheduleSkipped(OperationId schedule, Maintenance what, String reason, Instant at)
        implements ClusterEvent {}
