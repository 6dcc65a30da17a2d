package io.matriarch.lease;

import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;

/** Who may take the leader key, and who still has it: pure, over what was read from etcd. */
final class LeadershipRule {

    private LeadershipRule() {}

    /** Whether an instance may take the key for an epoch. */
    sealed interface Verdict {
        /** It may, if nothing has changed since. */
        record MayTake() implements Verdict {}

        /** It may not: this is the answer. */
        record MayNot(LeaderLease.Acquisition answer) implements Verdict {}
    }

    /**
     * The key must be nobody's or ours already, and the recorded epoch lower, or the same and taken by ourselves. After a revocation
     * it may also be the old leader's, whose standbys have pledged; for as long as it has had no others since they were counted. Who has the
     * key has changed that record itself.
     *
     * @param revokedAt the revision of the record of standbys that the pledges were counted against
     */
    static Verdict mayTake(LeaderSnapshot seen, String self, Epoch epoch, Optional<Long> revokedAt) {
        if (seen.recorded().isEmpty()) {
            return new Verdict.MayNot(
                    new LeaderLease.Acquisition.Unknown(seen.whyElsewhere().orElse("cannot parse the epoch key")));
        }
        var recorded = seen.recorded().get();
        if (epoch.isBefore(recorded.epoch())
                || (epoch.equals(recorded.epoch()) && !recorded.takenBy().equals(self))) {
            return new Verdict.MayNot(new LeaderLease.Acquisition.StaleEpoch(recorded.epoch()));
        }
        if (isTaken(recorded, self, epoch)) {
            return holderAmong(seen, self);
        }
        var isOurs = seen.leader().filter(key -> key.value().equals(self)).isPresent();
        // During an adoption there may be no record yet, and Patroni's own value in its place.
        var isWithoutRecord =
                revokedAt.equals(Optional.of(0L)) && seen.storedStandbys().isEmpty();
        if (revokedAt.isPresent() && !isOurs && !isWithoutRecord) {
            return revokedAt.get() == seen.standbysRevision()
                    ? new Verdict.MayTake()
                    : new Verdict.MayNot(new LeaderLease.Acquisition.OtherStandbys());
        }
        return holderAmong(seen, self);
    }

    /** As above; a claimant that has held the key in {@code epoch} also takes it from any earlier epoch, and one that replaces a standby leader from that. */
    static Verdict mayTake(LeaderSnapshot seen, String self, Epoch epoch, LeaderLease.Claim claim) {
        if (isBefore(seen, claim.leastRecorded())) {
            return new Verdict.MayNot(new LeaderLease.Acquisition.StaleEpoch(
                    seen.recorded().orElseThrow().epoch()));
        }
        if (isBefore(seen, epoch) && claim.again()) {
            return new Verdict.MayTake();
        }
        if (isBefore(seen, epoch) && claim.standbyEpoch().isPresent()) {
            // A standby leader's key permits no write. Who has acquired it since may have been promoted.
            var last = seen.recorded().orElseThrow();
            return claim.standbyEpoch().get().isBefore(last.epoch())
                    ? new Verdict.MayNot(new LeaderLease.Acquisition.HeldBy(last.takenBy()))
                    : new Verdict.MayTake();
        }
        return mayTake(seen, self, epoch, claim.revokedAt());
    }

    private static boolean isBefore(LeaderSnapshot seen, Epoch epoch) {
        return seen.recorded().filter(last -> last.epoch().isBefore(epoch)).isPresent();
    }

    private static boolean isTaken(EpochRecord recorded, String self, Epoch epoch) {
        return recorded.epoch().equals(epoch) && recorded.takenBy().equals(self);
    }

    /**
     * Who leads has bound the key to a lease: without one somebody else has written it, and it would stay for ever. That says nothing of
     * whether the last leader still accepts writes, so nobody but that one may take the key back.
     */
    private static Verdict holderAmong(LeaderSnapshot seen, String self) {
        var holder = seen.leader();
        var isNobodys = holder.filter(key -> key.leaseId() == 0).isPresent()
                && seen.recorded().filter(last -> last.takenBy().equals(self)).isPresent();
        var isOurs = holder.filter(key -> key.leaseId() != 0 && key.value().equals(self))
                .isPresent();
        return holder.isEmpty() || isNobodys || isOurs
                ? new Verdict.MayTake()
                : new Verdict.MayNot(
                        new LeaderLease.Acquisition.HeldBy(holder.get().value()));
    }

    /**
     * Whether somebody has deleted or overwritten the key of a leader whose lease runs, and nobody has led since: a leader gives the key back
     * with its lease, and who takes it from one records a later epoch.
     */
    static boolean isDeleted(LeaderSnapshot seen, String self, Epoch epoch) {
        var isNobodys = seen.leader().filter(key -> key.leaseId() != 0).isEmpty();
        return isNobodys
                && seen.recorded()
                        .filter(last ->
                                isTaken(last, self, epoch) || last.epoch().equals(Epoch.NONE))
                        .isPresent();
    }

    /**
     * How a keepalive went, judged by what the leader and epoch key said in the same round.
     *
     * @param remaining the lease's time to live as of the keepalive, in seconds; 0 or less when it has run out
     */
    static LeaderLease.Renewal renewal(
            LeaderSnapshot seen, String self, LeaderLease.LeaseHandle lease, long remaining) {
        if (seen.whyElsewhere().isPresent()) {
            return new LeaderLease.Renewal.Unknown(seen.whyElsewhere().get());
        }
        var isGone = remaining <= 0 || !seen.isLedBy(self, lease.leaseId());
        if (isGone && isBefore(seen, lease.epoch())) {
            return new LeaderLease.Renewal.Forgotten("etcd has lost the record of epoch " + lease.epoch());
        }
        if (remaining <= 0) {
            return new LeaderLease.Renewal.Lost("the lease has expired");
        }
        if (!seen.isLedBy(self, lease.leaseId())) {
            return new LeaderLease.Renewal.Lost(seen.leader()
                    .map(holder -> holder.value().equals(self)
                            ? "the leader key is attached to another lease of this instance"
                            : "the leader key is held by " + holder.value())
                    .orElse("the leader key no longer exists"));
        }
        var recorded = seen.recorded();
        if (recorded.isPresent() && lease.epoch().isBefore(recorded.get().epoch())) {
            return new LeaderLease.Renewal.Lost("epoch " + recorded.get().epoch() + " was acquired by "
                    + recorded.get().takenBy());
        }
        return new LeaderLease.Renewal.Renewed(Duration.ofSeconds(remaining), seen.storedStandbys());
    }

    /** What the watch says of it. A key without a lease was written by hand: then nobody but who took the last epoch has led. */
    static LeaderWatch.LeaderKey observed(LeaderSnapshot seen) {
        var recorded = seen.recorded();
        if (recorded.isEmpty()) {
            return new LeaderWatch.LeaderKey.Unknown("cannot parse the epoch key");
        }
        var epoch = recorded.get().epoch();
        return seen.leader()
                .map(key -> key.leaseId() == 0 ? recorded.get().takenBy() : key.value())
                .<LeaderWatch.LeaderKey>map(holder -> new LeaderWatch.LeaderKey.Held(
                        holder,
                        epoch,
                        seen.revision(),
                        seen.storedStandbys(),
                        seen.epochRevision(),
                        seen.primaryAhead()))
                .orElseGet(() -> new LeaderWatch.LeaderKey.Absent(
                        epoch,
                        seen.revision(),
                        seen.storedStandbys(),
                        seen.epochRevision(),
                        seen.primaryAhead(),
                        recorded.map(EpochRecord::takenBy).filter(_ -> !epoch.equals(Epoch.NONE))));
    }
}
