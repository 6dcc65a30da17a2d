package io.matriarch.agent.watchdog;

import io.matriarch.core.time.Ticker;
import java.time.Duration;

/**
 * A timeout that doubles whenever a process is replaced soon after the previous one. On an overloaded host everything
 * is slow, and each replacement has to start from the beginning. For one thread at a time.
 */
final class AdaptiveTimeout {

    /** After that the host counts as healthy again. */
    static final Duration SOON = Duration.ofMinutes(1);

    private static final int MOST_TIMES_DOUBLED = 3;

    private final Ticker ticker;
    private int doubled = -1;
    private long lostNanos;

    AdaptiveTimeout(Ticker ticker) {
        this.ticker = ticker;
    }

    /** A process has timed out and is replaced. */
    void lost() {
        var now = ticker.nanos();
        var soon = doubled >= 0 && now - lostNanos < SOON.toNanos();
        doubled = soon ? Math.min(doubled + 1, MOST_TIMES_DOUBLED) : 0;
        lostNanos = now;
    }

    /** The current timeout in place of {@code usual}. */
    Duration of(Duration usual) {
        return usual.multipliedBy(1L << Math.max(0, doubled));
    }
}
