package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The orchestrator's clock was set. The times in the state move with it, so that every wait keeps its length.
 *
 * @param by negative if it was set back
 * @param lastTrueTimeline present if the clock now agrees with the primary's: later timelines were recorded while it did not; 0 for all
 * @param at by the corrected clock
 */
public record ClockCorrected(
        Duration by,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> lastTrueTimeline,
        Instant at) implements ClusterEvent {}
