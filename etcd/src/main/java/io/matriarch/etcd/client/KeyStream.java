package io.matriarch.etcd.client;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream of changes of some keys, from the moment it is opened. It does not reconnect: its owner checks it at every
 * poll, and opens another if it is dead.
 */
public final class KeyStream implements ClientResponseObserver<WatchRequest, WatchResponse> {

    /** Behind a gRPC proxy a stream can be dead on a connection that works. */
    private static final int POLLS_PER_PROGRESS_REQUEST = 10;

    private final Channel channel;
    private final Consumer<WatchResponse> onChange;
    private final AtomicInteger unanswered = new AtomicInteger();
    private long polls;
    private volatile boolean ended;
    private @Nullable ClientCallStreamObserver<WatchRequest> requests;

    private KeyStream(Channel channel, Consumer<WatchResponse> onChange) {
        this.channel = channel;
        this.onChange = onChange;
    }

    /** @param onChange called on the I/O thread when the watch begins and at every change; must not block */
    public static KeyStream open(Channel channel, List<String> keys, Consumer<WatchResponse> onChange) {
        var stream = new KeyStream(channel, onChange);
        var requests = WatchGrpc.newStub(channel).watch(stream);
        keys.forEach(key -> requests.onNext(watch(key)));
        return stream;
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Like {@link #requestProgress}, but rarely asks while the polls are answered on the stream's own connection. */
    public boolean livesAfterPollOn(Channel polled) {
        return (polled.equals(channel) && unanswered.get() == 0 && ++polls % POLLS_PER_PROGRESS_REQUEST != 0)
                || requestProgress();
    }

    /** Sends a progress request; false if the last ones are unanswered. To be called periodically. */
    boolean requestProgress() {
        if (requests == null || unanswered.getAndIncrement() >= EtcdCaller.Watch.MOST_UNANSWERED) {
            return false;
        }
        requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        return true;
    }

    public void cancel() {
        if (requests != null) {
            requests.cancel("not needed any more", null);
        }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
        requests = stream;
    }

    @Override
    public void onNext(WatchResponse response) {
        unanswered.set(0);
        if (response.getCanceled()) {
            // Compacted, or etcd cannot follow: a new stream begins at the present.
            ended = true;
        } else if (response.getCreated() || response.getEventsCount() > 0) {
            onChange.accept(response);
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
    }

    @Override
    public void onCompleted() {
        ended = true;
    }

    private static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdWire.bytes(key)))
                .build();
    }
}
