package io.matriarch.orchestrator.node;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The delay before the next attempt: it doubles up to a limit, with jitter so that nodes do not retry together.
 *
 * @param failures consecutive failures
 */
record Backoff(int failures) {

    static final Backoff NONE = new Backoff(0);

    private static final long FIRST_MILLIS = 200;
    private static final long LONGEST_MILLIS = 5_000;
    private static final int DOUBLINGS = 5;

    Backoff afterFailure() {
        return new Backoff(failures + 1);
    }

    /** Between half of the nominal delay and all of it; the nominal delay after the first failure is 200 ms. */
    Duration delay(RandomGenerator random) {
        var doublings = Math.clamp(failures - 1L, 0, DOUBLINGS);
        var nominal = Math.min(FIRST_MILLIS << doublings, LONGEST_MILLIS);
        return Duration.ofMillis(random.nextLong(nominal / 2, nominal + 1));
    }
}
