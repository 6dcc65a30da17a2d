package io.matriarch.core.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that cannot be set. It advances with the monotonic clock. When the wall clock is set, it runs a tenth faster
 * or slower until both agree again. So timeouts last about as long as planned, a clock change makes no agent look
 * unreachable, and time never runs backwards.
 */
public final class SteadyClock implements InstantSource {

    private static final int SLEW_DIVISOR = 10;

    private final InstantSource wallClock;
    private final Ticker ticker;
    private Instant last;
    private long lastNanos;

    /** For one thread. */
    public SteadyClock(InstantSource wallClock, Ticker ticker) {
        this.wallClock = wallClock;
        this.ticker = ticker;
        last = wallClock.instant();
        lastNanos = ticker.nanos();
    }

    @Override
    public Instant instant() {
        var nanos = ticker.nanos();
        var passed = nanos - lastNanos;
        lastNanos = nanos;
        last = last.plusNanos(passed);
        var wall = wallClock.instant();
        if (!last.equals(wall)) {
            var wrongBy = Duration.between(last, wall);
            // Duration's own division uses BigDecimal, which is too slow for a call on each message.
            var most = Duration.ofNanos(passed / SLEW_DIVISOR);
            last = wrongBy.abs().compareTo(most) <= 0
                    ? wall
                    : wrongBy.isNegative() ? last.minus(most) : last.plus(most);
        }
        return last;
    }

    /** How far the wall clock is ahead. It is read twice, because the process can be paused within a reading. */
    public Duration gap() {
        var first = Duration.between(instant(), wallClock.instant());
        var second = Duration.between(instant(), wallClock.instant());
        return first.abs().compareTo(second.abs()) < 0 ? first : second;
    }

    /** The caller has to move all times that it has kept by as much. */
    public void jump(Duration by) {
        last = last.plus(by);
    }

    /** The time without a correction towards the wall clock. Reading it does not move the clock. */
    public Instant peek() {
        return last.plusNanos(ticker.nanos() - lastNanos);
    }

    /** Advances the clock to {@code moment} if it is behind, even if another machine's clock gave that time. */
    public void advanceTo(Instant moment) {
        if (instant().isBefore(moment)) {
            last = moment;
        }
    }
}
