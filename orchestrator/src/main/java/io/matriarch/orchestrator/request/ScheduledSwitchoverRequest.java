package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * A switchover to schedule.
 *
 * @param at when to start: a time with a UTC offset, or a delay such as {@code +90min}
 * @param candidate replica to promote (default: the most advanced eligible replica at that time)
 * @param dryRun answer with the events that would be recorded, and record nothing
 */
@Schema("ScheduledSwitchoverRequest")
public record ScheduledSwitchoverRequest(
        @JsonProperty(required = true) String at,
        @Is(InstanceId.class) Optional<String> candidate,
        Optional<Boolean> dryRun) {}
