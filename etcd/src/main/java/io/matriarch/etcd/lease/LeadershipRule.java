package io.matriarch.etcd.lease;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * Which instance may acquire the leader key, and whether it still holds it. Pure functions of what was read from etcd.
 */
public final class LeadershipRule {

    private LeadershipRule() {}

    /** Whether an instance may take the key for an epoch. */
    sealed interface Verdict {
        /** It may, unless the keys have changed since they were read. */
        record MayTake() implements Verdict {}

        /** It may not: this is the answer. */
        record MayNot(LeaderLease.Acquisition answer) implements Verdict {}
    }

    /**
     * The key must be free or held by {@code self}, and the recorded epoch lower, or equal and acquired by {@code
     * self}. The key may also be taken from an old primary whose standbys have detached, as long as its standby record
     * is unchanged since they were counted. An instance that holds the key has changed that record itself.
     *
     * @param revokedAt the revision of the standby record against which the detached standbys were counted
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
            // A standby leader's key permits no write, but an instance that has acquired it since may have been
            // promoted.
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
     * A primary binds the key to a lease, so a key without one was written by hand and never expires. It does not show
     * whether the last primary still accepts writes, so only that primary may take it back.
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
     * Whether the key of a primary with a live lease was deleted or overwritten by hand, and no other instance has been
     * primary since. A primary releases the key by revoking its lease, and a successor records a later epoch.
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
     * The result of a keepalive, judged by the leader key and the epoch key that were read with it.
     *
     * @param remaining the lease's time to live in seconds; 0 or less if it has expired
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

    /**
     * What a watch reports. A key without a lease was written by hand, so the instance that acquired the last epoch
     * counts as its holder.
     */
    public static LeaderWatch.LeaderKey observed(LeaderSnapshot seen) {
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
