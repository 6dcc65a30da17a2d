package io.matriarch.etcd.client;

import io.grpc.StatusRuntimeException;
import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@link EtcdCaller} on a real etcd: each call runs on a virtual thread of its own. */
public final class GrpcEtcdCaller implements EtcdCaller {
    private static final Duration STREAM_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final EtcdChannels channels;
    private final Ticker ticker;
    private Optional<KeepAliveStream> keepAlives = Optional.empty();

    public GrpcEtcdCaller(EtcdChannels channels, Ticker ticker) {
        this.channels = channels;
        this.ticker = ticker;
    }

    @Override
    public <R> void call(EtcdStep<R> step, Duration timeout, Consumer<R> done) {
        var budget = Budget.of(ticker, timeout);
        Thread.ofVirtual().name("etcd").start(() -> done.accept(result(step, budget)));
    }

    /** A keepalive that reads nothing goes over the shared stream, and as a call of its own if that fails. */
    private <R> R result(EtcdStep<R> step, Budget budget) {
        if (step instanceof EtcdStep.KeepAlive<R>(var leaseId, var read, var then)
                && read.then().isEmpty()) {
            var remaining = stream()
                    .flatMap(open -> open.keepAlive(leaseId, budget.remaining().dividedBy(2)));
            if (remaining.isPresent()) {
                var beat =
                        new EtcdStep.KeepAliveResult(remaining.get(), new EtcdTransaction.Answer(true, List.of(), 0));
                return channels.result(then.apply(new EtcdReply.Answer<>(beat)), budget);
            }
        }
        return channels.result(step, budget);
    }

    private synchronized Optional<KeepAliveStream> stream() {
        if (keepAlives.filter(open -> !open.hasEnded()).isEmpty()) {
            try {
                keepAlives = Optional.of(KeepAliveStream.open(channels.preferred()));
            } catch (StatusRuntimeException unreachable) {
                keepAlives = Optional.empty();
            }
        }
        return keepAlives;
    }

    @Override
    public Watch watch(List<String> keys, Runnable changed) {
        return new Watch() {
            private Optional<KeyStream> stream = Optional.empty();
            private long questionedNanos;

            @Override
            public void keepOpen() {
                var now = ticker.nanos();
                if (stream.isPresent() && now - questionedNanos < STREAM_CHECK_INTERVAL.toNanos()) {
                    return;
                }
                questionedNanos = now;
                if (stream.filter(open -> !open.hasEnded() && open.livesAfterPollOn(channels.preferred()))
                        .isEmpty()) {
                    close();
                    stream = Optional.of(KeyStream.open(channels.preferred(), keys, _ -> changed.run()));
                }
            }

            @Override
            public void close() {
                stream.ifPresent(KeyStream::cancel);
                stream = Optional.empty();
            }
        };
    }
}
