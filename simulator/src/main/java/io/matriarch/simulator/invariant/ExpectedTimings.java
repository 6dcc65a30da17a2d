package io.matriarch.simulator.invariant;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.simulator.history.Bounds;
import java.time.Duration;

/**
 * A second derivation of the timeouts from {@code pg_rto}, so that an unintended change of the product's fails the
 * trials.
 */
public final class ExpectedTimings {

    private ExpectedTimings() {}

    /** The expected {@link Timings}. */
    public static Timings of(Bounds bounds) {
        // The lease may have to be waited for twice, and a third of the time is left for all else.
        var ttl = Math.max(3.0, Math.floor(bounds.rto().toMillis() / 3_000.0));
        var silence = bounds.isQuorum()
                ? within(1, Math.floor(bounds.rto().toMillis() / 30.0) / 1_000, 5)
                : within(1, ttl / 5, 3);
        // What is left of pg_rto beside a promotion, and in async mode a lease.
        var stall = bounds.rto().toMillis() / 1_000.0 - within(3, ttl, 15) - (bounds.isQuorum() ? 0 : ttl);
        return new Timings(
                new LeaseTimings(seconds(ttl), seconds(within(0.2, ttl / 10, 2)), seconds(within(0.6, ttl / 5, 3))),
                seconds(silence),
                seconds(silence),
                seconds(bounds.isQuorum() ? 0.5 : 1.5),
                seconds(within(3, ttl, 15)),
                seconds(within(6, 2 * ttl, 60)),
                seconds(within(5, ttl, 15)),
                seconds(stall));
    }

    /** The same in durability mode async. */
    public static Timings of(Duration rto) {
        return of(new Bounds(rto, Bounds.DEFAULT.rpoBytes()));
    }

    /**
     * By when all parties have reacted to an unrenewed lease: 1.5 times its TTL, and no sooner than with the default.
     */
    public static long leaseLongOverNanos(Duration rto) {
        return Math.max(seconds(15).toNanos(), of(rto).lease().ttl().toNanos() * 3 / 2);
    }

    private static double within(double least, double wanted, double most) {
        return Math.min(Math.max(wanted, least), most);
    }

    private static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }
}
