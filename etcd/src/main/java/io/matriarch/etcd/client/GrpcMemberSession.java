package io.matriarch.etcd.client;

import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.matriarch.core.time.Ticker;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** {@link MemberSession} on a real etcd. All sessions of a process share one thread. */
record GrpcMemberSession(EtcdMember member, Ticker ticker) implements MemberSession {

    private static final EventLoopGroup LOOP = EtcdChannels.newLoop();

    static MemberSession open(String url, EtcdAdmission admission, Ticker ticker) {
        return new GrpcMemberSession(
                new EtcdMember(EtcdEndpoint.parse(url), admission, LOOP, List.of()).withoutLog(), ticker);
    }

    @Override
    public <T> Optional<T> ask(Duration timeout, BiFunction<Channel, Duration, T> call) {
        try {
            return Optional.of(member.ask(Budget.of(ticker, timeout), call::apply));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw new EtcdFailure(member + ": " + EtcdMember.describe(e.getStatus()));
        }
    }

    @Override
    public long keepAlive(long leaseId, Duration timeout) {
        return ask(
                        timeout,
                        (channel, limit) -> EtcdCalls.keepAliveAndRead(
                                        channel, leaseId, TxnRequest.getDefaultInstance(), limit)
                                .remaining())
                .orElse(0L);
    }

    @Override
    public void close() {
        member.close();
    }
}
