package io.matriarch.etcd.client;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Single requests to one member of etcd, each with a deadline. All throw nothing but {@link io.grpc.StatusRuntimeException}. */
public final class EtcdCalls {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdCalls.class);

    private EtcdCalls() {}

    public static EtcdTransaction.Answer txn(Channel channel, TxnRequest request, Duration limit) {
        return EtcdWire.answer(KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .txn(request));
    }

    /** Returns the id of a new lease. If the response is lost, the lease expires unused. */
    public static long grant(Channel channel, Duration ttl, Duration limit) {
        return LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build())
                .getID();
    }

    /** Compacts the history before that revision, unless another client has. False if the user lacks the permission. */
    public static boolean compact(Channel channel, long revision, Duration limit) {
        try {
            KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                    .compact(
                            CompactionRequest.newBuilder().setRevision(revision).build());
        } catch (StatusRuntimeException e) {
            // From 3.5.28 on only root may. Thrown, this would close the connection that renews the lease.
            if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
                LOG.warn(
                        "etcd lets only root compact its history; run it with --auto-compaction-retention=1h, and set pg_etcd_compaction: false");
                return false;
            }
            if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw e;
            }
        }
        return true;
    }

    /** Empty if the user lacks the permission. */
    public static Optional<EtcdSpace> space(Channel channel, Duration limit) {
        try {
            var status = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return Optional.of(new EtcdSpace(
                    status.getDbSizeInUse() > 0 ? status.getDbSizeInUse() : status.getDbSize(),
                    status.getHeader().getRevision(),
                    status.getErrorsList().stream().anyMatch(error -> error.contains("NOSPACE"))));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Ends a lease, and with it every key that is bound to it. */
    public static boolean revoke(Channel channel, long leaseId, Duration limit) {
        LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build());
        return true;
    }

    /**
     * A keepalive, and a transaction sent in the same moment.
     *
     * <p>The pair costs one round trip, and the read confirms the keepalive: a member that has lost etcd's leadership
     * without knowing it may still answer keepalives, but not a linearizable read.
     */
    public static EtcdStep.KeepAliveResult keepAliveAndRead(
            Channel channel, long leaseId, TxnRequest request, Duration limit) {
        var keepAlive = keepAlive(channel, leaseId, limit);
        var read = KVGrpc.newFutureStub(channel)
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .txn(request);
        return new EtcdStep.KeepAliveResult(await(keepAlive), EtcdWire.answer(await(read)));
    }

    private static CompletableFuture<Long> keepAlive(Channel channel, long leaseId, Duration limit) {
        var remaining = new CompletableFuture<Long>();
        var requests = LeaseGrpc.newStub(channel)
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .leaseKeepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {
                        remaining.complete(response.getTTL());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        remaining.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        remaining.completeExceptionally(Status.UNAVAILABLE
                                .withDescription("the keepalive stream closed without a response")
                                .asRuntimeException());
                    }
                });
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
        requests.onCompleted();
        return remaining;
    }

    /** Ends at the latest by the call's own deadline. */
    private static <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            future.cancel(true);
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
    }
}
