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
     * and a half without a word from etcd, which is as long as etcd needs for a new leader of its own.
     */
    private static final AddressTerms SHORTEST = new AddressTerms(Duration.ofMillis(2_800), Duration.ofMillis(300));

    /**
     * Given how the leader's lease is kept. In async mode nobody leads before that is over, and then nobody shall wait for the address: it is renewed
     * apart from the lease, so it may have been later than that by a renewal, and may last shorter by two.
     */
    static AddressTerms beside(LeaseTimings leader, boolean quorum) {
        var hold = leader.ttl().minus(leader.renewEvery().multipliedBy(2));
        return quorum || hold.compareTo(SHORTEST.hold()) < 0 ? SHORTEST : new AddressTerms(hold, leader.renewEvery());
    }

    /** After how long without a renewal one is overdue. */
    Duration quiet() {
        return renewEvery.multipliedBy(3).dividedBy(2);
    }
}
