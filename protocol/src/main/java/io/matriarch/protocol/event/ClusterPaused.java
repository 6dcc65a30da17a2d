package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Optional;

/**
 * Automatic failover is suspended.
 *
 * @param handsOff true if agents also start and reconfigure nothing; absent otherwise
 */
public record ClusterPaused(
        Instant at,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) implements ClusterEvent {

    /** Without hands-off. */
    public ClusterPaused(Instant at) {
        this(at, Optional.empty());
    }
}
