package io.matriarch.orchestrator.explain;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Formats numbers and enum constants for JSON. */
public final class JsonValues {

    private JsonValues() {}

    /** To the millisecond, and never negative: the clocks of two deciders may differ. */
    static double seconds(Instant from, Instant to) {
        return seconds(Duration.between(from, to));
    }

    public static double seconds(Duration duration) {
        return Math.max(0, duration.plusNanos(500_000).toMillis()) / 1_000.0;
    }

    /** {@code SWITCH_OVER} as {@code switch-over}. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
