package io.matriarch.protocol.etcd;

import io.matriarch.protocol.value.Require;
import java.time.Duration;

/**
 * The timing of the leader lease.
 *
 * @param ttl in whole seconds
 * @param renewEvery how often a keepalive is sent
 * @param margin how long before the lease can expire the write deadline is, which leaves time to kill PostgreSQL
 */
public record LeaseTimings(Duration ttl, Duration renewEvery, Duration margin) {

    public LeaseTimings {
        Require.that(ttl.toMillis() % 1000 == 0, "lease ttl %s is not a whole number of seconds", ttl);
        Require.that(
                renewEvery.plus(margin).compareTo(ttl) < 0,
                "lease renewal interval %s plus margin %s must be less than the ttl %s",
                renewEvery,
                margin,
                ttl);
    }
}
