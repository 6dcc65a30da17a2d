package io.matriarch.agent.internal.deadman;

import io.matriarch.runtime.Ticker;
import java.time.Duration;

/**
 * With what is replaced when it takes too long. On a host that has more to do than it can, everything takes too long, and a successor would
 * have to do it all again: so whoever comes soon after a predecessor that was given up gets twice its time. For one thread at a time.
 */
final class GrowingPatience {

    /** After that the host is taken to be well again. */
    static final Duration SOON = Duration.ofMinutes(1);

    private static final int MOST_TIMES_DOUBLED = 3;

    private final Ticker ticker;
    private int doubled = -1;
    private long lostNanos;

    GrowingPatience(Ticker ticker) {
        this.ticker = ticker;
    }

    /** It was not enough, and somebody was given up. */
    void lost() {
        var now = ticker.nanos();
        var soon = doubled >= 0 && now - lostNanos < SOON.toNanos();
        doubled = soon ? Math.min(doubled + 1, MOST_TIMES_DOUBLED) : 0;
        lostNanos = now;
    }

    /** What {@code usual} has become. */
    Duration of(Duration usual) {
        return usual.multipliedBy(1L << Math.max(0, doubled));
    }
}
