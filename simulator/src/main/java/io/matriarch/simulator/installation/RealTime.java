package io.matriarch.simulator.installation;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

/** The wall clock, the monotonic clock, and sleeping. */
public record RealTime(InstantSource clock, Ticker ticker, Pause sleeper) {

    private static final Duration POLL = Duration.ofMillis(20);

    public static RealTime real() {
        return new RealTime(InstantSource.system(), Ticker.system(), Pause.real());
    }

    /** The present time on both clocks, for converting between them. */
    public Moment now() {
        return new Moment(clock.instant(), ticker.nanos());
    }

    /** Whether {@code condition} came true within {@code limit}. */
    public boolean await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        var deadline = ticker.nanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (ticker.nanos() - deadline >= 0) {
                return false;
            }
            sleep(POLL);
        }
        return true;
    }

    public void sleep(Duration duration) throws InterruptedException {
        sleeper.pause(duration);
    }

    /**
     * One moment on two clocks.
     *
     * @param nanos as {@link Ticker#nanos} counts
     */
    public record Moment(Instant instant, long nanos) {

        /** How much later {@code other} is; negative when it was earlier. */
        public Duration until(Instant other) {
            return Duration.between(instant, other);
        }

        /** How much later the monotonic clock showed {@code otherNanos}. */
        public Duration until(long otherNanos) {
            return Duration.ofNanos(otherNanos - nanos);
        }
    }
}
