package io.matriarch.simulator.etcd;

import io.matriarch.simulator.time.VirtualTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * Leases as etcd's leader keeps them. An expiry is noticed within half a second, and only while etcd is available. A
 * new leader resets every lease to its full TTL plus an election timeout (etcd's {@code lessor.Promote}).
 */
final class EtcdLeases {

    /** etcd's minimum TTL: one and a half election timeouts, rounded up to seconds. */
    private static final long SHORTEST_SECONDS = 2;

    private static final long ELECTION_NANOS = 1_000_000_000L;
    private static final long EXPIRY_CHECK_NANOS = 500_000_000L;

    private final VirtualTime time;
    private final RandomGenerator random;
    private final BooleanSupplier works;
    private final LongConsumer onExpiry;
    private final Map<Long, Lease> leases = new LinkedHashMap<>();
    private long lastId = 0x694d_0000_0000L;

    /**
     * @param works whether etcd is available, and so can expire leases
     * @param onExpiry receives the ID of an expired lease
     */
    EtcdLeases(VirtualTime time, RandomGenerator random, BooleanSupplier works, LongConsumer onExpiry) {
        this.time = time;
        this.random = random;
        this.works = works;
        this.onExpiry = onExpiry;
    }

    private static final class Lease {
        private final long seconds;
        private long endsNanos;
        private boolean checkScheduled;

        Lease(long seconds) {
            this.seconds = seconds;
        }

        private long lengthNanos() {
            return seconds * 1_000_000_000L;
        }
    }

    /** Returns the lease's ID. */
    long grant(long seconds) {
        var id = ++lastId;
        var lease = new Lease(Math.max(SHORTEST_SECONDS, seconds));
        lease.endsNanos = time.nowNanos() + lease.lengthNanos();
        leases.put(id, lease);
        scheduleExpiryCheck(id, lease);
        return id;
    }

    /** Returns the renewed TTL in seconds; 0 for an expired or unknown lease. */
    long keepAlive(long id) {
        var lease = leases.get(id);
        if (lease == null || time.nowNanos() >= lease.endsNanos) {
            return 0;
        }
        lease.endsNanos = time.nowNanos() + lease.lengthNanos();
        return lease.seconds;
    }

    /** Returns false for an unknown lease. */
    boolean revoke(long id) {
        return leases.remove(id) != null;
    }

    boolean exists(long id) {
        return leases.containsKey(id);
    }

    /** Returns the action that restores the present leases, each with its full time to live. */
    Runnable snapshot() {
        var saved = new LinkedHashMap<>(leases);
        return () -> {
            leases.clear();
            saved.forEach((id, lease) -> leases.put(id, new Lease(lease.seconds)));
            promote();
            resume();
        };
    }

    /** etcd has a new leader. */
    void promote() {
        for (var lease : leases.values()) {
            lease.endsNanos = time.nowNanos() + lease.lengthNanos() + ELECTION_NANOS;
        }
    }

    /** etcd is available again: schedules the expiry checks that were skipped. */
    void resume() {
        for (var lease : leases.entrySet()) {
            if (!lease.getValue().checkScheduled) {
                scheduleExpiryCheck(lease.getKey(), lease.getValue());
            }
        }
    }

    private void scheduleExpiryCheck(long id, Lease lease) {
        lease.checkScheduled = true;
        time.at(
                Math.max(time.nowNanos(), lease.endsNanos) + random.nextLong(EXPIRY_CHECK_NANOS),
                () -> checkExpiry(id, lease));
    }

    // Checks again if a keepalive has moved the expiry, so keepalives need no event of their own.
    private void checkExpiry(long id, Lease lease) {
        if (leases.get(id) != lease) {
            return;
        }
        if (!works.getAsBoolean()) {
            lease.checkScheduled = false;
        } else if (time.nowNanos() < lease.endsNanos) {
            scheduleExpiryCheck(id, lease);
        } else {
            leases.remove(id);
            onExpiry.accept(id);
        }
    }
}
