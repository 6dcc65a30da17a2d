package io.matriarch.etcd.decider;

import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.etcd.lease.LeaderTransactions;
import io.matriarch.etcd.lease.LeadershipRule;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.agent.MemberReport;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The transactions by which a decider acquires the decider key and stores what it decides. Each write compares the keys with a {@link
 * DeciderView}, and reads them again whether it succeeds or not: the caller learns the outcome from the next view. So a request that reaches
 * etcd twice or late changes nothing twice, and a process that has lost the key stores nothing. A result is empty if etcd did not answer.
 */
public final class DeciderProtocol {

    /** The most entries in one {@link #entries}; etcd allows 128 operations in a transaction. */
    public static final int PAGE = 100;

    private static final int LEADER_KEYS = 4;
    private static final int OWN_KEYS = 4;

    private record Parsed(Stored stored, Optional<?> content) {}

    private final DeciderKeys keys;
    private final Map<String, Parsed> parsed = new ConcurrentHashMap<>();
    private final List<InstanceId> members;
    private final List<Operation> reads = new ArrayList<>();

    /** @param members whose keys are read with each view */
    public DeciderProtocol(DeciderKeys keys, Collection<InstanceId> members) {
        this(keys, members, InstanceId::value);
    }

    /** @param names of the members in Patroni's keys */
    public DeciderProtocol(DeciderKeys keys, Collection<InstanceId> members, Function<InstanceId, String> names) {
        this.keys = keys;
        this.members = List.copyOf(members);
        reads.addAll(new LeaderTransactions(keys.cluster()).read().then());
        Stream.of(keys.decider(), keys.base(), keys.head(), keys.orders())
                .map(Operation.Read::new)
                .forEach(reads::add);
        for (var member : members) {
            reads.add(new Operation.Read(keys.cluster().member(names.apply(member))));
            reads.add(new Operation.Read(keys.report(member)));
        }
    }

    public DeciderKeys keys() {
        return keys;
    }

    public List<InstanceId> members() {
        return members;
    }

    /** Reads all keys. */
    public EtcdStep<Optional<DeciderView>> read() {
        return transact(List.of(), List.of());
    }

    /** Reads only the decider key; true if an orchestrator holds it. */
    public EtcdStep<Optional<Boolean>> isOrchestrated() {
        return new EtcdStep.Transact<>(
                LeaderTransactions.readOne(keys.decider()),
                reply -> new EtcdStep.Done<>(answer(reply)
                        .map(read -> LeaderTransactions.one(read)
                                .filter(key -> DeciderKeys.isOrchestrator(key.value()))
                                .isPresent())));
    }

    /** Reads only the state that an orchestrator has stored; empty if there is none, or etcd does not answer. */
    public EtcdStep<Optional<ClusterState>> storedState() {
        return new EtcdStep.Transact<>(
                LeaderTransactions.readOne(keys.base()),
                reply -> new EtcdStep.Done<>(answer(reply)
                        .flatMap(LeaderTransactions::one)
                        .flatMap(key -> DeciderKeys.parseBase(key.value()))
                        .map(DeciderView.Base::state)));
    }

    /** A lease for the decider key. */
    public static EtcdStep<Optional<Long>> grant(Duration ttl) {
        return new EtcdStep.Grant<>(ttl, reply -> new EtcdStep.Done<>(answer(reply)));
    }

    /** Keeps a lease alive; true if the decider key is still bound to it. */
    public EtcdStep<Optional<Boolean>> renew(long leaseId) {
        return new EtcdStep.KeepAlive<>(
                leaseId,
                LeaderTransactions.readOne(keys.decider()),
                reply -> new EtcdStep.Done<>(
                        reply instanceof EtcdReply.NoSuchLease
                                ? Optional.of(false)
                                : answer(reply)
                                        .map(beat -> beat.remaining() > 0
                                                && LeaderTransactions.one(beat.answer())
                                                        .filter(key -> key.leaseId() == leaseId)
                                                        .isPresent())));
    }

    /** Keeps a lease alive and reads nothing, which is much cheaper; true if the lease still exists. No agent can have the key then. */
    public static EtcdStep<Optional<Boolean>> keepAlive(long leaseId) {
        return new EtcdStep.KeepAlive<>(
                leaseId,
                new EtcdTransaction(List.of(), List.of(), List.of()),
                reply -> new EtcdStep.Done<>(
                        reply instanceof EtcdReply.NoSuchLease
                                ? Optional.of(false)
                                : answer(reply).map(beat -> beat.remaining() > 0)));
    }

    /** Releases the key and all others that are bound to the lease. If that fails, the lease expires. */
    public static EtcdStep<Boolean> release(long leaseId) {
        return new EtcdStep.Revoke<>(
                leaseId, reply -> new EtcdStep.Done<>(answer(reply).isPresent()));
    }

    /** An orchestrator acquires or keeps the key, and replaces state and log by {@code base}, into which it has imported that log. */
    public EtcdStep<Optional<DeciderView>> store(DeciderView seen, long leaseId, DeciderView.Base base) {
        return transact(
                unchanged(seen),
                List.of(
                        new Operation.Write(keys.decider(), DeciderKeys.holder(Optional.empty()), leaseId),
                        new Operation.Write(keys.base(), DeciderJson.write(base), 0),
                        new Operation.DeletePrefix(keys.log())));
    }

    /** Deletes the keys of a cluster that was removed. */
    public EtcdStep<Optional<DeciderView>> forget(DeciderView seen) {
        return transact(unchanged(seen), List.of(new Operation.DeletePrefix(keys.decider())));
    }

    /** Reads up to {@link #PAGE} entries after the first {@code skipped}. The list ends before one that is absent or cannot be parsed. */
    public EtcdStep<Optional<List<LoggedDecision>>> entries(DeciderView seen, int skipped) {
        var wanted = IntStream.rangeClosed(skipped + 1, Math.min(seen.entries(), skipped + PAGE))
                .<Operation>mapToObj(number -> new Operation.Read(keys.entry(number)))
                .toList();
        var sameLog = new Condition.Unchanged(keys.base(), seen.base().revision());
        return new EtcdStep.Transact<>(
                new EtcdTransaction(List.of(sameLog), wanted, List.of()),
                reply -> new EtcdStep.Done<>(answer(reply)
                        .filter(EtcdTransaction.Answer::succeeded)
                        .map(answer -> answer.read().stream()
                                .map(key -> key.flatMap(stored -> DeciderKeys.parseEntry(stored.value())))
                                .takeWhile(Optional::isPresent)
                                .flatMap(Optional::stream)
                                .toList())));
    }

    /** An agent acquires the key, which {@code seen} shows to be free, and logs that. */
    public EtcdStep<Optional<DeciderView>> acquire(DeciderView seen, long leaseId, InstanceId self, Instant now) {
        var writes = logging(seen, self, List.of(), now);
        writes.addFirst(new Operation.Write(keys.decider(), DeciderKeys.holder(Optional.of(self)), leaseId));
        return transact(unchanged(seen), writes);
    }

    /** The agent that holds the key appends a decision to the log. That reserves any epoch in it. */
    public EtcdStep<Optional<DeciderView>> append(
            DeciderView seen, InstanceId self, List<ClusterEvent> events, Instant now) {
        return transact(unchanged(seen), logging(seen, self, events, now));
    }

    /** The agent that holds the key tells the members what follows from the state in {@code seen}. */
    public EtcdStep<Optional<DeciderView>> order(DeciderView seen, AgentOrders orders) {
        var when = unchanged(seen);
        when.add(new Condition.Unchanged(keys.orders(), seen.orders().revision()));
        return transact(
                when,
                List.of(new Operation.Write(
                        keys.orders(),
                        DeciderJson.write(orders),
                        seen.holder().orElseThrow().leaseId())));
    }

    /**
     * A member reports to the agent that holds the key.
     *
     * @param previous the revision of the member's last report; a report that is delayed in the network must not overwrite a later one
     * @return the outcome, with the revision to pass next
     */
    public EtcdStep<Optional<Reported>> report(Stored holder, long previous, MemberReport report) {
        var key = keys.report(report.report().instance());
        var when = List.<Condition>of(
                new Condition.Unchanged(keys.decider(), holder.modRevision()), new Condition.Unchanged(key, previous));
        var transaction = new EtcdTransaction(
                when,
                List.of(new Operation.Write(key, DeciderJson.write(report), holder.leaseId())),
                List.of(new Operation.Read(key)));
        return new EtcdStep.Transact<>(
                transaction,
                reply -> new EtcdStep.Done<>(answer(reply)
                        .map(answer -> new Reported(
                                answer.succeeded(),
                                answer.succeeded()
                                        ? answer.revision()
                                        : LeaderTransactions.one(answer)
                                                .map(Stored::modRevision)
                                                .orElse(0L)))));
    }

    /** @param revision of the member's report key now */
    public record Reported(boolean written, long revision) {}

    private List<Operation> logging(DeciderView seen, InstanceId self, List<ClusterEvent> events, Instant now) {
        var before = seen.state().orElseThrow();
        var after = events.stream().reduce(before, ClusterState::evolve, (_, last) -> last);
        var number = seen.entries() + 1;
        return new ArrayList<>(List.of(
                new Operation.Write(
                        keys.entry(number),
                        DeciderJson.write(new LoggedDecision(self, now, before.change(), events)),
                        0),
                new Operation.Write(keys.head(), DeciderJson.write(new DeciderView.Head(number, after)), 0)));
    }

    private List<Condition> unchanged(DeciderView seen) {
        return new ArrayList<>(List.of(
                new Condition.Unchanged(keys.decider(), seen.holderRevision()),
                new Condition.Unchanged(keys.base(), seen.base().revision()),
                new Condition.Unchanged(keys.head(), seen.head().revision())));
    }

    private EtcdStep<Optional<DeciderView>> transact(List<Condition> when, List<Operation> writes) {
        var transaction = new EtcdTransaction(
                when, Stream.concat(writes.stream(), reads.stream()).toList(), when.isEmpty() ? List.of() : reads);
        return new EtcdStep.Transact<>(
                transaction,
                reply -> reply instanceof EtcdReply.NoSuchLease && !writes.isEmpty()
                        ? read()
                        : new EtcdStep.Done<>(
                                answer(LeaderTransactions.unlessMoved(reply)).map(this::view)));
    }

    private DeciderView view(EtcdTransaction.Answer answer) {
        var read = answer.read();
        var ofMembers = new TreeMap<InstanceId, DeciderView.Member>();
        var next = LEADER_KEYS + OWN_KEYS;
        for (var member : members) {
            ofMembers.put(
                    member,
                    new DeciderView.Member(
                            read.get(next).isPresent(),
                            value(keys.report(member), read.get(next + 1), MemberReport.class)));
            next += 2;
        }
        return new DeciderView(
                read.get(LEADER_KEYS),
                value(keys.base(), read.get(LEADER_KEYS + 1), DeciderView.Base.class),
                value(keys.head(), read.get(LEADER_KEYS + 2), DeciderView.Head.class),
                value(keys.orders(), read.get(LEADER_KEYS + 3), AgentOrders.class),
                LeadershipRule.observed(LeaderTransactions.snapshot(answer)),
                ofMembers);
    }

    /** Every poll brings the same text again, so it is parsed only when it has changed. */
    private <T> DeciderView.Value<T> value(String key, Optional<Stored> read, Class<T> type) {
        return read.map(stored -> {
                    var known = parsed.compute(
                            key,
                            (_, last) -> last != null && last.stored().equals(stored)
                                    ? last
                                    : new Parsed(stored, DeciderJson.read(stored.value(), type)));
                    return new DeciderView.Value<>(known.content().map(type::cast), stored.modRevision());
                })
                .orElseGet(() -> new DeciderView.Value<>(Optional.empty(), 0));
    }

    private static <T> Optional<T> answer(EtcdReply<T> reply) {
        return reply instanceof EtcdReply.Answer<T>(var value) ? Optional.of(value) : Optional.empty();
    }
}
