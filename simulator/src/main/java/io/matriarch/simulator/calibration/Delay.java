package io.matriarch.simulator.calibration;

import io.matriarch.protocol.value.Require;
import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A log-normal distribution of durations, given by its median and 99th percentile, and cut off at four times the
 * latter.
 *
 * <p>A trial draws tens of thousands of delays, so the curve is tabulated and interpolated. The error is below 0.1%.
 */
public final class Delay {

    private static final double Z99 = 2.326;

    /** No draw lies further from the median, in standard deviations. */
    private static final int WIDEST = 8;

    private static final int POINTS_PER_DEVIATION = 32;

    private final Duration p50;
    private final Duration p99;
    private final double longestNanos;
    private final double[] curve = new double[2 * WIDEST * POINTS_PER_DEVIATION + 2];

    /**
     * The distribution through these two points.
     *
     * @param p50 positive
     * @param p99 at least {@code p50}
     */
    public Delay(Duration p50, Duration p99) {
        Require.that(p50.isPositive(), "median %s is not positive", p50);
        Require.that(p99.compareTo(p50) >= 0, "99th percentile %s is below the median %s", p99, p50);
        this.p50 = p50;
        this.p99 = p99;
        var median = (double) p50.toNanos();
        longestNanos = 4.0 * p99.toNanos();
        var sigma = StrictMath.log(p99.toNanos() / median) / Z99;
        for (var i = 0; i < curve.length; i++) {
            curve[i] = median * StrictMath.exp(sigma * ((double) i / POINTS_PER_DEVIATION - WIDEST));
        }
    }

    public static Delay ofMillis(double p50, double p99) {
        return new Delay(Duration.ofNanos(Math.round(p50 * 1e6)), Duration.ofNanos(Math.round(p99 * 1e6)));
    }

    public Duration p50() {
        return p50;
    }

    public Duration p99() {
        return p99;
    }

    /** One draw, in nanoseconds. */
    public long drawNanos(RandomGenerator random) {
        var along = (Math.clamp(random.nextGaussian(), -WIDEST, WIDEST) + WIDEST) * POINTS_PER_DEVIATION;
        var point = (int) along;
        var drawn = curve[point] + (along - point) * (curve[point + 1] - curve[point]);
        return Math.max(1, Math.round(Math.min(drawn, longestNanos)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Delay delay && p50.equals(delay.p50) && p99.equals(delay.p99);
    }

    @Override
    public int hashCode() {
        return Objects.hash(p50, p99);
    }

    @Override
    public String toString() {
        return p50 + " to " + p99;
    }
}
