package io.matriarch.agent.vip;

import io.matriarch.etcd.vip.VirtualIpObservation;
import io.matriarch.etcd.vip.VirtualIpRecord;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * Both sides of the rule that keeps the virtual IP without etcd (ADR 18). A proof is a heartbeat write or failsafe
 * request that has extended the write deadline. The holder counts its hold from its last proof, and a successor from a
 * moment after which no proof can have been sent. Times are monotonic nanoseconds.
 */
final class VirtualIpProofs {

    private Optional<VirtualIpFacts> facts = Optional.empty();
    private Optional<Long> provenNanos = Optional.empty();

    /** A write deadline up to this may come from other timings or another mode, so it does not show when its proof was sent. */
    private long outdatedNanos;

    private Epoch acquired = Epoch.NONE;
    private long acquiredNanos;
    private long acknowledgedNanos;

    VirtualIpProofs(long nowNanos) {
        outdatedNanos = nowNanos;
        acquiredNanos = nowNanos;
        acknowledgedNanos = nowNanos;
    }

    synchronized void observe(VirtualIpFacts next, long nowNanos) {
        var last = facts.orElse(next);
        if (last.quorum() != next.quorum() || !last.lease().equals(next.lease())) {
            outdatedNanos = later(outdatedNanos, nowNanos + validityNanos(last));
        }
        facts = Optional.of(next);
        // Failsafe requests begin too late for the short hold of quorum mode.
        provenNanos = next.alone() && next.quorum()
                ? Optional.of(nowNanos)
                : next.provenUntilNanos()
                        .filter(until -> until - outdatedNanos > 0)
                        .map(until -> until - validityNanos(next));
        acknowledgedNanos = later(acknowledgedNanos, next.acknowledgedNanos().orElse(acknowledgedNanos));
        next.held().ifPresent(epoch -> acquired(epoch, nowNanos));
    }

    /** This member has the leader key of {@code epoch} by now. */
    synchronized void acquired(Epoch epoch, long nowNanos) {
        if (!acquired.equals(epoch)) {
            acquired = epoch;
            acquiredNanos = nowNanos;
        }
    }

    /**
     * The lease that etcd has confirmed, extended by the last proof if that has the epoch and the timings which the key
     * states.
     */
    synchronized VirtualIpLease extended(VirtualIpLease written) {
        var record = written.record();
        return facts.filter(now -> now.held().equals(Optional.of(record.epoch()))
                        && VirtualIpTimings.forLease(now.lease(), now.quorum())
                                .stated()
                                .equals(record.hold()))
                .flatMap(_ -> provenNanos)
                .map(written::proven)
                .orElse(written);
    }

    /** How long this member, which has acquired the leader key, has to wait until no other host has the address. */
    synchronized Duration remaining(VirtualIpObservation seen, String self, long nowNanos) {
        var byKey = seen.remaining(self, nowNanos);
        var stated = seen.record().map(VirtualIpRecord::hold).filter(VirtualIpTimings::allowsProofs);
        if (byKey.isZero() || stated.isEmpty()) {
            return byKey;
        }
        var hold = VirtualIpTimings.holdOf(stated.get());
        var lastProof = VirtualIpTimings.allowsHeartbeats(hold) ? acquiredNanos : acknowledgedNanos;
        var left = hold.minusNanos(nowNanos - later(seen.sinceNanos(), lastProof));
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static long validityNanos(VirtualIpFacts of) {
        return of.lease().ttl().minus(of.lease().margin()).toNanos();
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
