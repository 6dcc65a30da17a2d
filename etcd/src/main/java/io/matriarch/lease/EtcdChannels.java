package io.matriarch.lease;

import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.matriarch.lease.internal.EtcdConnection;
import io.matriarch.runtime.Ticker;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The way to etcd: a gRPC channel to each member, the member that answered last being asked first.
 *
 * <p>Every call has a deadline of its own, which gRPC keeps, so that nothing is left waiting when etcd is frozen. A channel
 * that failed is not used again: the next call makes a new one, because gRPC waits longer and longer before it reconnects (up
 * to two minutes) and takes a connection to a vanished host for a live one. All input and output runs on one daemon thread.
 */
final class EtcdChannels implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** How long calls that are under way may still use replaced connections. */
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private record Members(List<EtcdMember> all, AtomicInteger preferred) {
        void close() {
            all.forEach(EtcdMember::close);
        }
    }

    private final EventLoopGroup loop = newLoop();
    private final EtcdAdmission admission;
    private final List<ClientInterceptor> interceptors;
    private final AtomicReference<@Nullable Members> prepared = new AtomicReference<>();
    private volatile Members current;

    /**
     * @param interceptors stand between us and etcd in every call, the first outermost; for tests that lose answers
     * @throws IllegalArgumentException when there is no endpoint, or one is no URL of etcd's
     */
    EtcdChannels(List<String> endpoints, EtcdAdmission admission, ClientInterceptor... interceptors) {
        this.admission = admission;
        this.interceptors = List.of(interceptors);
        this.current = members(endpoints, admission);
    }

    static EventLoopGroup newLoop() {
        return new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("matriarch-etcd", /* daemon= */ true), NioIoHandler.newFactory());
    }

    private Members members(List<String> endpoints, EtcdAdmission credentials) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("no etcd endpoint is configured");
        }
        return new Members(
                endpoints.stream()
                        .map(url -> new EtcdMember(EtcdEndpoint.parse(url), credentials, loop, interceptors))
                        .toList(),
                new AtomicInteger());
    }

    /** Connects and logs in ahead, so that no renewal has to. Calls go there once the result is run, which has to be before the next {@code connect}. */
    Runnable connect(EtcdConnection next, Ticker ticker) {
        var members = members(next.endpoints(), admission.with(next.access()));
        Optional.ofNullable(prepared.getAndSet(members)).ifPresent(Members::close);
        ask(
                members,
                Budget.of(ticker, CONNECT_TIMEOUT),
                (channel, limit) -> EtcdCalls.txn(channel, TxnRequest.getDefaultInstance(), limit));
        return () -> {
            var replaced = current;
            current = members;
            prepared.set(null);
            var unused = loop.schedule(replaced::close, DRAIN.toMillis(), TimeUnit.MILLISECONDS);
        };
    }

    /** One request to one member, which throws nothing but {@link StatusRuntimeException} and returns within {@code limit}. */
    @FunctionalInterface
    interface Call<T> {
        T on(Channel channel, Duration limit);
    }

    /**
     * Asks one member after the other until one answers, each for a fair part of what is left of the budget. So a request may
     * reach etcd more than once: send only what may be repeated.
     */
    <T> EtcdReply<T> ask(Budget budget, Call<T> call) {
        return ask(current, budget, call);
    }

    private static <T> EtcdReply<T> ask(Members etcd, Budget budget, Call<T> call) {
        var members = etcd.all();
        var preferred = etcd.preferred();
        var first = preferred.get();
        var failures = new ArrayList<String>();
        for (var turn = 0; turn < members.size() && !budget.isSpent(); turn++) {
            var index = (first + turn) % members.size();
            var member = members.get(index);
            var share = Budget.of(budget.ticker(), budget.remaining().dividedBy(members.size() - turn));
            try {
                var value = member.ask(share, call);
                preferred.set(index);
                return new EtcdReply.Answer<>(value);
            } catch (StatusRuntimeException e) {
                var why = EtcdMember.describe(e.getStatus());
                if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                    return new EtcdReply.NoSuchLease<>(why);
                }
                failures.add(member + ": " + why);
            }
        }
        return new EtcdReply.Silence<>(
                failures.isEmpty() ? "timed out before any endpoint was tried" : String.join("; ", failures));
    }

    /** Carries out the steps of a protocol, each within what is left of the budget. */
    <R> R result(LeaseStep<R> first, Budget budget) {
        var step = first;
        while (true) {
            switch (step) {
                case LeaseStep.Done<R>(var result) -> {
                    return result;
                }
                case LeaseStep.Transact<R>(var transaction, var then) -> {
                    var request = EtcdWire.request(transaction);
                    step = then.apply(ask(budget, (channel, limit) -> EtcdCalls.txn(channel, request, limit)));
                }
                case LeaseStep.Grant<R>(var ttl, var then) ->
                    step = then.apply(ask(budget, (channel, limit) -> EtcdCalls.grant(channel, ttl, limit)));
                case LeaseStep.KeepAlive<R>(var leaseId, var read, var then) -> {
                    var request = EtcdWire.request(read);
                    step = then.apply(
                            ask(budget, (channel, limit) -> EtcdCalls.beat(channel, leaseId, request, limit)));
                }
                case LeaseStep.Revoke<R>(var leaseId, var then) ->
                    step = then.apply(ask(budget, (channel, limit) -> EtcdCalls.revoke(channel, leaseId, limit)));
            }
        }
    }

    /** A channel to the member that answered last, for a stream, which its owner must cancel. */
    Channel preferred() {
        var etcd = current;
        return etcd.all().get(etcd.preferred().get()).channel();
    }

    @Override
    public void close() {
        current.close();
        Optional.ofNullable(prepared.get()).ifPresent(Members::close);
        var unused = loop.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
    }
}
