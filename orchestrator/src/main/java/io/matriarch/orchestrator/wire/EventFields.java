package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.value.Matches;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Optional;

/**
 * A journal event; its other fields depend on its type.
 *
 * <p>Events are sent as JSON trees, which {@code EventBody} builds. This declares the fields that they have in common.
 *
 * @param type event type, such as {@code failover-started}
 * @param caller name of the token whose command recorded the event
 * @param callerAddress IP address that the command came from
 * @param callerReason the {@code reason} given with the command
 */
@Schema(value = "Event", open = true)
public record EventFields(
        @Range(min = 1) long sequence,
        @Matches("[a-z]+(-[a-z]+)*") String type,
        Instant at,
        Optional<String> caller,
        Optional<String> callerAddress,
        Optional<String> callerReason) {}
