package io.matriarch.etcd.client;

import io.matriarch.core.time.Ticker;
import java.time.Duration;

/** The time that is left of a caller's timeout. */
public record Budget(Ticker ticker, long endNanos) {

    public static Budget of(Ticker ticker, Duration timeout) {
        return new Budget(ticker, ticker.nanos() + timeout.toNanos());
    }

    /** Never negative. */
    Duration remaining() {
        return Duration.ofNanos(Math.max(0, endNanos - ticker.nanos()));
    }

    boolean isSpent() {
        return remaining().isZero();
    }
}
