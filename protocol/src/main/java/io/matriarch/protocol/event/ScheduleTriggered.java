package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Maintenance;
import java.time.Instant;
import java.util.Optional;

/**
 * A scheduled operation is due; the events that start it follow at once.
 *
 * @param operation absent if there was nothing to do
 */
public record ScheduleTriggered(
        OperationId schedule,
        Maintenance what,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<OperationId> operation,
        Instant at)
        implements ClusterEvent {}
