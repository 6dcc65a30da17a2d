package io.matriarch.orchestrator.request;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * A restart of one instance, or a rolling restart of all.
 *
 * @param instance instance to restart; required unless {@code rolling} is true
 * @param rolling restart the standbys one at a time, then the primary after a switchover
 * @param pending only instances with a pending restart. If there is none, the answer has no events
 * @param at when to start: a time with a UTC offset, or a delay such as {@code +90min}
 * @param dryRun answer with the events that would be recorded, and record nothing
 */
@Schema("RestartRequest")
@Range(min = 1)
public record RestartRequest(
        @Is(InstanceId.class) Optional<String> instance,
        Optional<Boolean> rolling,
        Optional<Boolean> pending,
        Optional<String> at,
        Optional<Boolean> dryRun) {}
