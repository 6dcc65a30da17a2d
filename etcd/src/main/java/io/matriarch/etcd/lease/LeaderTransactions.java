package io.matriarch.etcd.lease;

import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.MemberNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The transactions on one cluster's keys, and how to read their answers: pure. */
public final class LeaderTransactions {

    private final LeaderKeys keys;
    private final List<Operation> readAll;
    private final EtcdTransaction read;
    private volatile MemberNames names = MemberNames.NONE;

    public LeaderTransactions(LeaderKeys keys) {
        this.keys = keys;
        this.readAll = List.of(
                new Operation.Read(keys.leader()),
                new Operation.Read(keys.epoch()),
                new Operation.Read(keys.standbys()),
                new Operation.Read(keys.ahead()));
        this.read = new EtcdTransaction(List.of(), readAll, List.of());
    }

    void use(MemberNames latest) {
        names = latest;
    }

    /** The instance's name in the keys that Patroni's tools read. */
    String patroniName(String instance) {
        return names.equals(MemberNames.NONE) ? instance : names.nameOf(InstanceId.parse(instance));
    }

    /** Reads leader, epoch and standbys as of one revision; linearizable, as all reads here. */
    public EtcdTransaction read() {
        return read;
    }

    /**
     * Writes the leader key, the epoch key and the standby record if none of the three has changed since {@code seen};
     * otherwise reads them.
     */
    EtcdTransaction take(LeaderSnapshot seen, EpochRecord record, Optional<StandbyRecord> standbys, long leaseId) {
        var writes = new ArrayList<Operation>();
        writes.add(new Operation.Write(keys.epoch(), record.text(), 0));
        standbys.ifPresent(set -> writes.add(
                new Operation.Write(keys.standbys(), StandbyKey.text(set, patroniName(record.takenBy()), names), 0)));
        writes.add(new Operation.Write(keys.leader(), patroniName(record.takenBy()), leaseId));
        return new EtcdTransaction(
                List.of(
                        new Condition.Unchanged(keys.leader(), seen.leaderRevision()),
                        new Condition.Unchanged(keys.epoch(), seen.epochRevision()),
                        new Condition.Unchanged(keys.standbys(), seen.standbysRevision())),
                writes,
                readAll);
    }

    /** Records other standbys while leader and epoch are as {@code leader} says and the record is {@code seen}; otherwise reads. */
    EtcdTransaction recordStandbys(EpochRecord leader, StandbyRecord next, long seen) {
        return new EtcdTransaction(
                List.of(
                        new Condition.HasValue(keys.leader(), patroniName(leader.takenBy())),
                        new Condition.HasValue(keys.epoch(), leader.text()),
                        new Condition.Unchanged(keys.standbys(), seen)),
                List.of(new Operation.Write(
                        keys.standbys(), StandbyKey.text(next, patroniName(leader.takenBy()), names), 0)),
                readAll);
    }

    /** Sets or clears the key {@code ahead}. Compares its revision, so that a call that timed out cannot overwrite a later one. */
    EtcdTransaction recordLag(EpochRecord leader, boolean ahead, LeaderSnapshot seen) {
        return new EtcdTransaction(
                List.of(
                        new Condition.HasValue(keys.leader(), patroniName(leader.takenBy())),
                        new Condition.HasValue(keys.epoch(), leader.text()),
                        new Condition.Unchanged(keys.ahead(), seen.aheadRevision())),
                List.of(new Operation.Write(keys.ahead(), ahead ? leader.takenBy() : "", 0)),
                List.of());
    }

    /** Writes keys of the cluster while leader and epoch are as {@code record} says. */
    EtcdTransaction writeAsLeader(EpochRecord record, SortedMap<String, String> values) {
        return new EtcdTransaction(
                List.of(
                        new Condition.HasValue(keys.leader(), patroniName(record.takenBy())),
                        new Condition.HasValue(keys.epoch(), record.text())),
                values.entrySet().stream()
                        .<Operation>map(value -> new Operation.Write(keys.named(value.getKey()), value.getValue(), 0))
                        .toList(),
                List.of());
    }

    /** Reads keys of the cluster, by their names below its prefix. */
    EtcdTransaction read(List<String> names) {
        return new EtcdTransaction(
                List.of(),
                names.stream()
                        .<Operation>map(name -> new Operation.Read(keys.named(name)))
                        .toList(),
                List.of());
    }

    /** Reads one key. */
    public static EtcdTransaction readOne(String key) {
        return new EtcdTransaction(List.of(), List.of(new Operation.Read(key)), List.of());
    }

    /** Writes one key, bound to a lease. */
    static EtcdTransaction write(String key, String value, long leaseId) {
        return new EtcdTransaction(List.of(), List.of(new Operation.Write(key, value, leaseId)), List.of());
    }

    /** The keys that {@link #read}, or a failed {@link #take}, has read. */
    public static LeaderSnapshot snapshot(EtcdTransaction.Answer answer) {
        return new LeaderSnapshot(
                answer.read()
                        .get(0)
                        .map(leader -> answer.read()
                                .get(1)
                                .flatMap(epoch -> withId(leader, epoch))
                                .orElse(leader)),
                answer.read().get(1),
                answer.read().get(2),
                answer.revision(),
                answer.read().stream().skip(3).findFirst().flatMap(ahead -> ahead));
    }

    /** Turns a reply that begins with the keys of {@link #read} into no answer if the cluster is in another etcd. */
    public static EtcdReply<EtcdTransaction.Answer> unlessMoved(EtcdReply<EtcdTransaction.Answer> reply) {
        return reply instanceof EtcdReply.Answer<EtcdTransaction.Answer>(var answer)
                ? snapshot(answer)
                        .whyElsewhere()
                        .<EtcdReply<EtcdTransaction.Answer>>map(EtcdReply.NoAnswer::new)
                        .orElse(reply)
                : reply;
    }

    /** The leader key may hold a {@code patroni_name}. If {@link #take} wrote it, the epoch key has the same revision and the instance's id. */
    private static Optional<Stored> withId(Stored leader, Stored epoch) {
        return leader.modRevision() != epoch.modRevision() || epoch.value().endsWith(" " + leader.value())
                ? Optional.empty()
                : EpochRecord.parse(epoch.value())
                        .map(record -> new Stored(record.takenBy(), leader.modRevision(), leader.leaseId()));
    }

    /** What {@link #readOne} has read. */
    public static Optional<Stored> one(EtcdTransaction.Answer answer) {
        return answer.read().getFirst();
    }
}
