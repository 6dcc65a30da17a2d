package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Optional;

/**
 * No failover is decided from now on.
 *
 * @param handsOff true if agents also start and reconfigure nothing; absent otherwise
 */
public record ClusterPaused(
        Instant at,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) implements ClusterEvent {

    /** Agents go on with their work. */
    public ClusterPaused(Instant at) {
        this(at, Optional.empty());
    }
}
