package io.matriarch.agent.sidecar;

import io.matriarch.protocol.agent.LeaseTimings;
import java.time.Duration;

/**
 * How the claim to the virtual address is kept.
 *
 * @param hold how long after a renewal was sent the address may still be there: so long the next leader waits
 * @param renewEvery how often it is renewed
 */
public record AddressTerms(Duration hold, Duration renewEvery) {

    /**
     * In quorum mode another leads a second after a host is lost, and waits for the rest of this. It leaves the address on its host for a second
     * and a half without an answer from etcd or a heartbeat write, which is as long as etcd needs to elect a leader.
     */
    private static final AddressTerms SHORTEST = new AddressTerms(Duration.ofMillis(2_800), Duration.ofMillis(300));

    /** For how long after a write of the key proofs of authority may replace the next. It is part of the key's format, and longer than any hold. */
    static final Duration WITHOUT_ETCD = Duration.ofHours(1);

    /**
     * Given how the leader's lease is kept. In async mode nobody leads before that is over, and then nobody shall wait for the address: it is renewed
     * apart from the lease, so it may have been later than that by a renewal, and may last shorter by two.
     */
    static AddressTerms beside(LeaseTimings leader, boolean quorum) {
        var hold = leader.ttl().minus(leader.renewEvery().multipliedBy(2));
        return quorum || hold.compareTo(SHORTEST.hold()) < 0 ? SHORTEST : new AddressTerms(hold, leader.renewEvery());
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
