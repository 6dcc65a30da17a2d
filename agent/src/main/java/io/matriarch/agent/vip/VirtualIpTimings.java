package io.matriarch.agent.vip;

import io.matriarch.protocol.etcd.LeaseTimings;
import java.time.Duration;

/**
 * The timings of the lease on the virtual IP.
 *
 * @param hold how long the address may stay after a renewal was sent; the next primary waits that long
 * @param renewEvery how often it is renewed
 */
public record VirtualIpTimings(Duration hold, Duration renewEvery) {

    /**
     * In quorum mode a successor is promoted a second after a host is lost, and waits for the rest of this hold. The
     * address stays on its host for 1.5 s without an answer from etcd or a heartbeat write, which is as long as etcd
     * needs to elect a leader.
     */
    private static final VirtualIpTimings SHORTEST =
            new VirtualIpTimings(Duration.ofMillis(2_800), Duration.ofMillis(300));

    /**
     * For how long after a write of the key proofs may replace the next write. It is part of the key's format, and
     * longer than any hold.
     */
    static final Duration WITHOUT_ETCD = Duration.ofHours(1);

    /**
     * The timings that fit the leader lease. In async mode no successor is promoted before that expires, and it should
     * not wait for the address then. The two leases are renewed separately, so this one may be one renewal later, and
     * is shorter by two.
     */
    static VirtualIpTimings forLease(LeaseTimings leader, boolean quorum) {
        var hold = leader.ttl().minus(leader.renewEvery().multipliedBy(2));
        return quorum || hold.compareTo(SHORTEST.hold()) < 0
                ? SHORTEST
                : new VirtualIpTimings(hold, leader.renewEvery());
    }

    /** The time that the key states. An agent of 0.4.0 waits for all of it. */
    Duration stated() {
        return WITHOUT_ETCD.plus(hold);
    }

    /** False for a key that an agent of 0.4.0 wrote. */
    static boolean allowsProofs(Duration stated) {
        return stated.compareTo(WITHOUT_ETCD) > 0;
    }

    static Duration holdOf(Duration stated) {
        return allowsProofs(stated) ? stated.minus(WITHOUT_ETCD) : stated;
    }

    /** Any longer hold is extended only by failsafe acknowledgements. */
    static boolean allowsHeartbeats(Duration hold) {
        return hold.compareTo(SHORTEST.hold()) <= 0;
    }

    /** After how long without a renewal one is overdue. */
    Duration quiet() {
        return renewEvery.multipliedBy(3).dividedBy(2);
    }
}
