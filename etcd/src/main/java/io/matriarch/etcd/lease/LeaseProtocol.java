package io.matriarch.etcd.lease;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.client.EtcdReply.Answer;
import io.matriarch.etcd.client.EtcdReply.NoAnswer;
import io.matriarch.etcd.client.EtcdReply.NoSuchLease;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdStep.Done;
import io.matriarch.etcd.client.EtcdStep.Transact;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One agent's requests to etcd, step by step, and the meaning of the replies. It knows no transport and no clock, and
 * remembers only its spare leases and what it has published.
 *
 * <p>Acquiring costs a read, a grant and a transaction. Renewing costs one round trip: a keepalive and a read.
 * Releasing costs one too, because revoking the lease deletes the key if it is still bound to it.
 */
public final class LeaseProtocol {

    /** How often acquire tries while the keys are modified concurrently. */
    private static final int ROUNDS = 3;

    private final String self;
    private final LeaderTransactions transactions;
    private final MemberKey member;
    private final SpareLeases spares = new SpareLeases();

    /** @param namespace prefix of all clusters' keys, such as {@code /pg/} */
    public LeaseProtocol(String namespace, InstanceId self) {
        this.self = self.value();
        var keys = LeaderKeys.of(namespace, self.cluster());
        this.transactions = new LeaderTransactions(keys);
        this.member = new MemberKey(transactions, () -> keys.member(transactions.patroniName(self.value())));
    }

    /** As {@link LeaderLease#configure}. */
    public void configure(ClusterSettings settings) {
        transactions.use(MemberNames.of(settings, InstanceId.parse(self)));
    }

    /** As {@link LeaderLease#acquire}. */
    public EtcdStep<Acquisition> acquire(Epoch epoch, Claim claim, Duration ttl) {
        return new Transact<>(transactions.read(), reply -> switch (reply) {
            case Answer<EtcdTransaction.Answer>(var read) -> {
                var seen = LeaderTransactions.snapshot(read);
                yield switch (LeadershipRule.mayTake(seen, self, epoch, claim)) {
                    case LeadershipRule.Verdict.MayNot(var answer) -> end(answer);
                    case LeadershipRule.Verdict.MayTake() -> grantAndTake(seen, epoch, claim, ttl);
                };
            }
            case NoSuchLease<EtcdTransaction.Answer>(var why) -> end(new Acquisition.Unknown(why));
            case NoAnswer<EtcdTransaction.Answer>(var why) -> end(new Acquisition.Unknown(why));
        });
    }

    private EtcdStep<Acquisition> grantAndTake(LeaderSnapshot seen, Epoch epoch, Claim claim, Duration ttl) {
        return new EtcdStep.Grant<>(ttl, reply -> switch (reply) {
            case Answer<Long>(var leaseId) -> take(seen, new LeaseHandle(leaseId, epoch), claim, 1);
            case NoSuchLease<Long>(var why) -> end(new Acquisition.Unknown(why));
            case NoAnswer<Long>(var why) -> end(new Acquisition.Unknown(why));
        });
    }

    private EtcdStep<Acquisition> take(LeaderSnapshot seen, LeaseHandle lease, Claim claim, int round) {
        var record = new EpochRecord(lease.epoch(), self);
        // The record stays if the key is acquired again in the same epoch: PostgreSQL may be changing from one set to
        // another.
        var standbys = seen.recorded().filter(record::equals).isPresent()
                ? Optional.<StandbyRecord>empty()
                : claim.standbys()
                        .map(set -> record(
                                inherited(seen)
                                        .or(() -> seen.recorded()
                                                .map(last -> StandbyRecord.settled(last.epoch(), StandbySet.NONE))),
                                lease.epoch(),
                                set,
                                claim.held()));
        var request = transactions.take(seen, record, standbys, lease.leaseId());
        return new Transact<>(request, reply -> switch (reply) {
            case Answer<EtcdTransaction.Answer>(var answer) -> {
                if (answer.succeeded()) {
                    seen.leader().ifPresent(earlier -> spares.add(earlier.leaseId()));
                    yield end(new Acquisition.Taken(
                            lease,
                            standbys.map(set -> new StoredStandbys(set, answer.revision()))
                                    .or(seen::storedStandbys),
                            seen.recorded()
                                    .filter(last -> last.epoch().equals(Epoch.NONE))
                                    .isPresent()));
                }
                yield takeAgain(LeaderTransactions.snapshot(answer), lease, claim, round);
            }
            case NoSuchLease<EtcdTransaction.Answer>(var why) -> end(new Acquisition.Unknown(why));
            case NoAnswer<EtcdTransaction.Answer>(var why) -> {
                spares.add(lease.leaseId());
                yield end(new Acquisition.Unknown(why, Optional.of(lease)));
            }
        });
    }

    /** Where enough standbys have all that the last leader acknowledged, nothing of its record has to be kept (L6 of ADR 11). */
    private static StandbyRecord record(
            Optional<StandbyRecord> last, Epoch epoch, StandbySet set, Optional<Epoch> held) {
        return held.isPresent() && last.map(StandbyRecord::epoch).equals(held)
                ? StandbyRecord.settled(epoch, set)
                : StandbyRecord.succeeding(last, epoch, set);
    }

    /** What is recorded for the last epoch; an older record says nothing about what was acknowledged since. */
    private Optional<StandbyRecord> inherited(LeaderSnapshot seen) {
        return seen.recorded()
                .flatMap(last -> seen.storedStandbys()
                        .map(StoredStandbys::record)
                        .filter(record -> record.epoch().equals(last.epoch()))
                        .map(record -> leftBy(last.takenBy(), record)));
    }

    private StandbyRecord leftBy(String primary, StandbyRecord record) {
        try {
            return record.leftBy(InstanceId.parse(primary), InstanceId.parse(self));
        } catch (IllegalArgumentException writtenByHand) {
            return record;
        }
    }

    private EtcdStep<Acquisition> takeAgain(LeaderSnapshot seen, LeaseHandle lease, Claim claim, int round) {
        if (seen.isLedBy(self, lease.leaseId())) {
            // One member of etcd committed the request but its response was lost, and the retry went to another.
            return end(new Acquisition.Taken(lease, seen.storedStandbys()));
        }
        if (LeadershipRule.mayTake(seen, self, lease.epoch(), claim)
                instanceof LeadershipRule.Verdict.MayNot(var answer)) {
            spares.add(lease.leaseId());
            return end(answer);
        }
        if (round == ROUNDS) {
            spares.add(lease.leaseId());
            return end(new Acquisition.Unknown("the keys were modified concurrently on every attempt"));
        }
        return take(seen, lease, claim, round + 1);
    }

    private EtcdStep<Acquisition> end(Acquisition acquisition) {
        return switch (acquisition) {
            // After an unknown outcome the key may be bound to a spare lease, and etcd is not answering anyway.
            case Acquisition.Unknown unknown -> new Done<>(unknown);
            case Acquisition.Taken _, Acquisition.HeldBy _, Acquisition.OtherStandbys _, Acquisition.StaleEpoch _ ->
                revokeSpares(acquisition, _ -> acquisition);
        };
    }

    /**
     * Revokes the spare leases and ends with {@code result}. If etcd does not answer, {@code silence} makes the result
     * from the reason.
     */
    private <R> EtcdStep<R> revokeSpares(R result, Function<String, R> silence) {
        var spare = spares.next();
        if (spare.isEmpty()) {
            return new Done<>(result);
        }
        return new EtcdStep.Revoke<>(spare.get(), reply -> switch (reply) {
            case Answer<Boolean> _, NoSuchLease<Boolean> _ -> revokeSpares(result, silence);
            case NoAnswer<Boolean>(var why) -> {
                spares.add(spare.get());
                yield new Done<>(silence.apply(why));
            }
        });
    }

    /** As {@link LeaderLease#renew} and {@link LeaderLease#resume}. */
    public EtcdStep<Renewal> renew(LeaseHandle lease) {
        return renew(lease, false);
    }

    /** As {@link LeaderLease#affirm}. */
    public EtcdStep<Renewal> affirm(LeaseHandle lease) {
        return renew(lease, true);
    }

    private EtcdStep<Renewal> renew(LeaseHandle lease, boolean anew) {
        return new EtcdStep.KeepAlive<>(lease.leaseId(), transactions.read(), reply -> switch (reply) {
            case Answer<EtcdStep.KeepAliveResult>(var beat) -> {
                var seen = LeaderTransactions.snapshot(beat.answer());
                yield beat.remaining() > 0
                                && (LeadershipRule.isDeleted(seen, self, lease.epoch())
                                        || (anew && isAsTaken(seen, lease)))
                        ? put(seen, lease, beat.remaining())
                        : new Done<>(LeadershipRule.renewal(seen, self, lease, beat.remaining()));
            }
            case NoSuchLease<EtcdStep.KeepAliveResult>(var why) -> new Done<>(new Renewal.Lost(why));
            case NoAnswer<EtcdStep.KeepAliveResult>(var why) -> new Done<>(new Renewal.Unknown(why));
        });
    }

    private boolean isAsTaken(LeaderSnapshot seen, LeaseHandle lease) {
        var ours = new EpochRecord(lease.epoch(), self);
        return seen.isLedBy(self, lease.leaseId())
                && seen.recorded().filter(ours::equals).isPresent();
    }

    /** Rewrites the keys, unless another instance has acquired them meanwhile. */
    private EtcdStep<Renewal> put(LeaderSnapshot seen, LeaseHandle lease, long remaining) {
        var request = transactions.take(seen, new EpochRecord(lease.epoch(), self), Optional.empty(), lease.leaseId());
        return new Transact<>(
                request,
                reply -> new Done<>(
                        switch (reply) {
                            case Answer<EtcdTransaction.Answer>(var answer) ->
                                answer.succeeded()
                                        ? new Renewal.Renewed(Duration.ofSeconds(remaining), seen.storedStandbys())
                                        : LeadershipRule.renewal(
                                                LeaderTransactions.snapshot(answer), self, lease, remaining);
                            case NoSuchLease<EtcdTransaction.Answer>(var why) -> new Renewal.Lost(why);
                            case NoAnswer<EtcdTransaction.Answer>(var why) -> new Renewal.Unknown(why);
                        }));
    }

    /** As {@link LeaderLease#recordStandbys}. */
    public EtcdStep<Recording> recordStandbys(LeaseHandle lease, StandbyRecord next, long seenRevision) {
        var request = transactions.recordStandbys(new EpochRecord(lease.epoch(), self), next, seenRevision);
        return new Transact<>(
                request,
                reply -> new Done<>(
                        switch (reply) {
                            case Answer<EtcdTransaction.Answer>(var answer) -> recording(answer, next);
                            case NoSuchLease<EtcdTransaction.Answer>(var why) -> new Recording.Unknown(why);
                            case NoAnswer<EtcdTransaction.Answer>(var why) -> new Recording.Unknown(why);
                        }));
    }

    private static Recording recording(EtcdTransaction.Answer answer, StandbyRecord next) {
        if (answer.succeeded()) {
            return new Recording.Recorded(new StoredStandbys(next, answer.revision()));
        }
        // One member of etcd may have committed the request before the retry went to another.
        var there = LeaderTransactions.snapshot(answer).storedStandbys();
        return there.filter(stored -> stored.record().equals(next))
                .<Recording>map(Recording.Recorded::new)
                .orElseGet(() -> new Recording.NotRecorded(there));
    }

    /** As {@link LeaderLease#recordLag}. */
    public EtcdStep<Boolean> recordLag(LeaseHandle lease, boolean ahead) {
        var leader = new EpochRecord(lease.epoch(), self);
        return new Transact<>(
                transactions.read(),
                reply -> reply instanceof Answer<EtcdTransaction.Answer>(var read)
                        ? new Transact<>(
                                transactions.recordLag(leader, ahead, LeaderTransactions.snapshot(read)),
                                written -> new Done<>(written instanceof Answer<EtcdTransaction.Answer>(var answer)
                                        && answer.succeeded()))
                        : new Done<>(false));
    }

    /** As {@link LeaderLease#release}. */
    public EtcdStep<Release> release(LeaseHandle lease) {
        return new EtcdStep.Revoke<>(lease.leaseId(), reply -> switch (reply) {
            case Answer<Boolean> _, NoSuchLease<Boolean> _ ->
                revokeSpares(new Release.Released(), Release.Unknown::new);
            case NoAnswer<Boolean>(var why) -> new Done<>(new Release.Unknown(why));
        });
    }

    /** As {@link LeaderLease#readPublished}. */
    EtcdStep<Optional<SortedMap<String, String>>> readPublished(List<String> names) {
        return new Transact<>(
                transactions.read(names),
                reply -> new Done<>(
                        switch (reply) {
                            case Answer<EtcdTransaction.Answer>(var answer) ->
                                Optional.of(byName(names, answer.read()));
                            case NoSuchLease<EtcdTransaction.Answer> _, NoAnswer<EtcdTransaction.Answer> _ ->
                                Optional.empty();
                        }));
    }

    private static SortedMap<String, String> byName(List<String> names, List<Optional<EtcdTransaction.Stored>> read) {
        var values = new TreeMap<String, String>();
        for (var i = 0; i < names.size(); i++) {
            var name = names.get(i);
            read.get(i).ifPresent(stored -> values.put(name, stored.value()));
        }
        return values;
    }

    /** As {@link LeaderLease#publish}; one at a time. */
    public EtcdStep<Boolean> publish(Publication publication) {
        return member.publish(publication);
    }
}
