package io.matriarch.etcd.lease;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.Budget;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdCalls;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdWire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Mutual exclusion on a key that is bound to an etcd lease. Every method blocks for at most its {@code timeout}. The caller keeps the
 * {@link Hold} and renews it.
 */
public final class EtcdLock implements AutoCloseable {

    /**
     * A lock that was acquired.
     *
     * @param validUntilNanos on the ticker: the TTL, counted from when the last successful request was sent
     */
    public record Hold(String key, long leaseId, Duration ttl, long validUntilNanos) {}

    /** The result of acquiring or renewing. */
    public sealed interface Outcome {
        /** The caller has the lock. */
        record Held(Hold hold) implements Outcome {}

        /** Another owner has the lock, or the lease has expired. */
        record Denied(String reason) implements Outcome {}

        /** etcd gave no usable response. */
        record Unknown(String reason) implements Outcome {}
    }

    private final EtcdChannels channels;
    private final Ticker ticker;

    /** Connects to nothing yet. */
    public EtcdLock(List<String> endpoints, EtcdAdmission admission, Ticker ticker) {
        this.channels = new EtcdChannels(endpoints, admission);
        this.ticker = ticker;
    }

    /**
     * Takes the key if it is free, or if it names {@code owner} already: an earlier call may have succeeded without its response.
     *
     * @param owner unique among all who compete for the key
     * @param ttl whole seconds
     */
    public Outcome acquire(String key, String owner, Duration ttl, Duration timeout) {
        var budget = Budget.of(ticker, timeout);
        var validUntil = ticker.nanos() + ttl.toNanos();
        return switch (channels.ask(budget, (channel, limit) -> EtcdCalls.grant(channel, ttl, limit))) {
            case EtcdReply.Answer<Long>(var leaseId) -> take(new Hold(key, leaseId, ttl, validUntil), owner, budget);
            case EtcdReply.NoSuchLease<Long>(var why) -> new Outcome.Unknown(why);
            case EtcdReply.NoAnswer<Long>(var why) -> new Outcome.Unknown(why);
        };
    }

    private Outcome take(Hold hold, String owner, Budget budget) {
        var condition = (Condition) new Condition.Unchanged(hold.key(), 0);
        while (true) {
            var reply = txn(
                    new EtcdTransaction(
                            List.of(condition),
                            List.of(new Operation.Write(hold.key(), owner, hold.leaseId())),
                            List.of(new Operation.Read(hold.key()))),
                    budget);
            if (!(reply instanceof EtcdReply.Answer<EtcdTransaction.Answer>(var answer))) {
                return new Outcome.Unknown(failure(reply).orElseThrow());
            }
            if (answer.succeeded()) {
                return new Outcome.Held(hold);
            }
            var stored = LeaderTransactions.one(answer);
            if (stored.isPresent() && !stored.get().value().equals(owner)) {
                return new Outcome.Denied("held by " + stored.get().value());
            }
            condition = new Condition.Unchanged(
                    hold.key(), stored.map(EtcdTransaction.Stored::modRevision).orElse(0L));
        }
    }

    /** Extends the lease by its TTL. */
    public Outcome renew(Hold hold, Duration timeout) {
        var validUntil = ticker.nanos() + hold.ttl().toNanos();
        var read = EtcdWire.request(LeaderTransactions.readOne(hold.key()));
        return switch (channels.ask(
                Budget.of(ticker, timeout),
                (channel, limit) -> EtcdCalls.keepAliveAndRead(channel, hold.leaseId(), read, limit))) {
            case EtcdReply.Answer<EtcdStep.KeepAliveResult>(var beat) ->
                LeaderTransactions.one(beat.answer())
                                .filter(stored -> stored.leaseId() == hold.leaseId())
                                .isPresent()
                        ? new Outcome.Held(new Hold(hold.key(), hold.leaseId(), hold.ttl(), validUntil))
                        : new Outcome.Denied("the lease has expired");
            case EtcdReply.NoSuchLease<EtcdStep.KeepAliveResult>(var why) -> new Outcome.Denied(why);
            case EtcdReply.NoAnswer<EtcdStep.KeepAliveResult>(var why) -> new Outcome.Unknown(why);
        };
    }

    /** Returns false if etcd did not confirm it; the key then goes when its TTL ends. */
    public boolean release(Hold hold, Duration timeout) {
        var reply = channels.ask(
                Budget.of(ticker, timeout), (channel, limit) -> EtcdCalls.revoke(channel, hold.leaseId(), limit));
        return !(reply instanceof EtcdReply.NoAnswer<Boolean>);
    }

    /** Connects, and checks the permission to write {@code key} without writing it. Returns the reason if that fails. */
    public Optional<String> check(String key, Duration timeout) {
        // etcd authorizes both branches of a transaction, and no revision is negative.
        var never = new EtcdTransaction(
                List.of(new Condition.Unchanged(key, -1)), List.of(new Operation.Write(key, "", 0)), List.of());
        return failure(txn(never, Budget.of(ticker, timeout)));
    }

    private EtcdReply<EtcdTransaction.Answer> txn(EtcdTransaction transaction, Budget budget) {
        var request = EtcdWire.request(transaction);
        return channels.ask(budget, (channel, limit) -> EtcdCalls.txn(channel, request, limit));
    }

    private static <T> Optional<String> failure(EtcdReply<T> reply) {
        return switch (reply) {
            case EtcdReply.Answer<T> _ -> Optional.empty();
            case EtcdReply.NoSuchLease<T>(var why) -> Optional.of(why);
            case EtcdReply.NoAnswer<T>(var why) -> Optional.of(why);
        };
    }

    @Override
    public void close() {
        channels.close();
    }
}
