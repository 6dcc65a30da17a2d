package io.matriarch.simulator.fault;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Draws the parts of one fault, from a stream of its own. */
final class FaultRandom {

    private static final double ON_LEADER = 0.6;
    private static final double ON_CANDIDATE = 0.25;
    private static final double ON_FUTURE_STANDBY = 0.15;
    private static final double ON_ALL = 0.05;
    private static final double BLIP = 0.25;
    private static final double LONGEST_BLIP_SECONDS = 3;

    /** {@link #soon} returns at most 16 s. */
    private static final int ORDERS_OF_TWO = 14;

    /** The delay of a {@link #trigger} is at most half a second. */
    private static final int SHORT_ORDERS_OF_TWO = 10;

    /** The fault window that the durations in {@link FaultKind} assume. */
    private static final double USUAL_WINDOW_SECONDS = 45;

    private final RandomGenerator random;
    private final boolean single;
    private final double stretch;

    /**
     * @param single whether this is the plan's only fault; it then never hits all nodes, which would count as several
     * @param window the time available for faults; it grows with the lease, and so do their durations
     */
    FaultRandom(RandomGenerator random, boolean single, Duration window) {
        this.random = random;
        this.single = single;
        stretch = Math.max(1, window.toMillis() / 1e3 / USUAL_WINDOW_SECONDS);
    }

    /** A target, mostly the primary, whose faults matter most. */
    Target target() {
        var drawn = random.nextDouble();
        if (!single && drawn >= 1 - ON_ALL) {
            return Target.ALL;
        }
        if (drawn < ON_LEADER) {
            return Target.LEADER;
        }
        return drawn < ON_LEADER + ON_CANDIDATE ? Target.CANDIDATE : Target.STANDBY;
    }

    /** A target for a fault that affects only standbys: mostly a standby, sometimes an instance that may become one. */
    Target standby() {
        var drawn = random.nextDouble();
        if (!single && drawn >= 1 - ON_ALL) {
            return Target.ALL;
        }
        if (!single && drawn < ON_FUTURE_STANDBY) {
            return Target.LEADER;
        }
        return drawn < ON_LEADER ? Target.CANDIDATE : Target.STANDBY;
    }

    boolean coin() {
        return random.nextBoolean();
    }

    /** Rounded to three decimals, to keep plans readable. */
    double between(double least, double most) {
        return Math.round(random.nextDouble(least, most) * 1_000) / 1_000.0;
    }

    /** A duration in the given range, or sometimes a short blip that should be ridden out. In whole milliseconds. */
    Duration length(double leastSeconds, double mostSeconds) {
        var blip = random.nextDouble() < BLIP;
        var seconds = blip
                ? between(0.1, Math.min(LONGEST_BLIP_SECONDS, mostSeconds))
                : between(leastSeconds * stretch, mostSeconds * stretch);
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    /** In whole milliseconds. */
    Duration moment(Duration earliest, Duration latest) {
        return Duration.ofMillis(
                random.nextLong(earliest.toMillis(), Math.max(latest.toMillis(), earliest.toMillis() + 1)));
    }

    /** The delay between two related faults: from zero to many seconds, with each order of magnitude equally likely. */
    Duration soon() {
        return Duration.ofMillis(random.nextLong(2L << random.nextInt(ORDERS_OF_TWO)));
    }

    /** A step of an orchestrator's change of primary, mostly with a very short delay. */
    FaultTrigger trigger() {
        var moments = Moment.range(Moment.DECIDED, Moment.STREAMING);
        return new FaultTrigger(
                moments.get(random.nextInt(moments.size())),
                Duration.ofMillis(random.nextLong(1L << random.nextInt(SHORT_ORDERS_OF_TWO))));
    }

    int index(int bound) {
        return random.nextInt(bound);
    }
}
