package io.matriarch.etcd.client;

import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One stream for the keepalives of many leases, which costs far less than a call for each. It ends at its first failure. For any thread. */
final class KeepAliveStream implements ClientResponseObserver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {

    private final Map<Long, CompletableFuture<Long>> waiting = new ConcurrentHashMap<>();
    private @Nullable ClientCallStreamObserver<LeaseKeepAliveRequest> requests;
    private volatile boolean ended;

    private KeepAliveStream() {}

    static KeepAliveStream open(Channel channel) {
        var stream = new KeepAliveStream();
        var _ = LeaseGrpc.newStub(channel).leaseKeepAlive(stream);
        return stream;
    }

    boolean hasEnded() {
        return ended;
    }

    /** The seconds that the lease has left, 0 or less if it has expired; empty if etcd does not answer within {@code limit}. */
    Optional<Long> keepAlive(long leaseId, Duration limit) {
        var answer = new CompletableFuture<Long>();
        waiting.put(leaseId, answer);
        try {
            return send(leaseId) ? Optional.of(answer.get(limit.toNanos(), TimeUnit.NANOSECONDS)) : Optional.empty();
        } catch (ExecutionException | TimeoutException unanswered) {
            cancel();
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            waiting.remove(leaseId, answer);
        }
    }

    private synchronized boolean send(long leaseId) {
        if (requests == null || ended) {
            return false;
        }
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
        return true;
    }

    private synchronized void cancel() {
        if (requests != null && !ended) {
            ended = true;
            requests.cancel("no answer in time", null);
        }
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<LeaseKeepAliveRequest> stream) {
        requests = stream;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        Optional.ofNullable(waiting.get(response.getID())).ifPresent(answer -> answer.complete(response.getTTL()));
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
        waiting.values().forEach(answer -> answer.completeExceptionally(failure));
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("etcd has closed the keepalive stream"));
    }
}
