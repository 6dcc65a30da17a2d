package io.matriarch.etcd.move;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdFailure;
import io.matriarch.etcd.client.MemberSession;
import io.matriarch.etcd.lease.ClusterLocation;
import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A cluster's keys, through one member of etcd. Calls block, may be repeated, and throw {@link EtcdFailure}. */
final class MemberKeys implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long TEST_LEASE_SECONDS = 30;

    /** One transaction copies all keys. etcd's default limits are 128 operations and 1.5 MiB. */
    private static final int MOST_KEYS = 110;

    private static final int MOST_BYTES = 1_200_000;

    /**
     * @param revision of the epoch key
     * @param primary the instance that holds the leader key
     * @param system PostgreSQL's system identifier
     * @param permitted the invitation for which this etcd may be sealed
     */
    record Reading(
            MemberKeys member,
            ClusterLocation residence,
            long revision,
            Optional<String> primary,
            Optional<String> system,
            Optional<ClusterLocation.Invited> permitted) {}

    private final String url;
    private final MemberSession session;
    private final ClusterKeyspace keyspace;
    private final LeaderKeys keys;

    MemberKeys(String url, EtcdAccess access, ClusterKeyspace keyspace, Ticker ticker) {
        this.url = url;
        this.session = new EtcdAdmission(access).open(url, ticker);
        this.keyspace = keyspace;
        this.keys = keyspace.keys();
    }

    String url() {
        return url;
    }

    Reading read() {
        return read(TxnRequest.newBuilder());
    }

    /** Fails also if the user may not write: etcd authorizes the branch of a transaction that it does not take. */
    Reading readAsWriter() {
        var request = TxnRequest.newBuilder().addFailure(put(keys.epoch(), ""));
        keyspace.addressKey().ifPresent(key -> request.addFailure(put(key, "")));
        return read(request);
    }

    private Reading read(TxnRequest.Builder request) {
        var answer = transact(request.addSuccess(get(keys.epoch()))
                .addSuccess(get(keys.leader()))
                .addSuccess(get(keys.prefix() + "initialize"))
                .addSuccess(get(keyspace.move())));
        var epoch = found(answer, 0);
        var text = epoch.map(key -> key.getValue().toStringUtf8());
        return new Reading(
                this,
                text.map(ClusterLocation::parse).orElseGet(ClusterLocation.Absent::new),
                epoch.map(KeyValue::getModRevision).orElse(0L),
                found(answer, 1).flatMap(_ -> text).flatMap(EpochRecord::parse).map(EpochRecord::takenBy),
                found(answer, 2).map(key -> key.getValue().toStringUtf8()),
                found(answer, 3)
                        .map(key -> new ClusterLocation.Invited(key.getValue().toStringUtf8())));
    }

    /** Whether {@code other} knows a lease that is granted here. Cluster IDs cannot tell: they are equal wherever the initial peer URLs were. */
    boolean isSameEtcd(MemberKeys other) {
        if (url.equals(other.url)) {
            return true;
        }
        var lease = lease(stub -> stub.leaseGrant(LeaseGrantRequest.newBuilder()
                        .setTTL(TEST_LEASE_SECONDS)
                        .build()))
                .orElseThrow();
        return other.lease(stub -> stub.leaseRevoke(
                        LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()))
                .isPresent();
    }

    void permit(Reading active, ClusterLocation.Invited invitation) {
        require(transact(ifUnchanged(active).addSuccess(put(keyspace.move(), invitation.move()))));
    }

    void cancel(Reading active) {
        require(transact(ifUnchanged(active).addSuccess(delete(keyspace.move(), ""))));
    }

    /** Also deletes what the cluster has left here when it moved away. */
    void invite(Reading seen, ClusterLocation.Invited invitation) {
        var request = ifUnchanged(seen).addSuccess(put(keys.epoch(), invitation.text()));
        if (seen.residence() instanceof ClusterLocation.Sealed) {
            request.addSuccess(delete(keys.prefix(), keys.epoch()))
                    .addSuccess(delete(keys.epoch() + "\0", keyspace.end()));
        }
        require(transact(request));
    }

    void seal(Reading seen, ClusterLocation.Sealed seal) {
        var all = all();
        var bytes = all.stream().mapToInt(KeyValue::getSerializedSize).sum();
        if (all.size() > MOST_KEYS || bytes > MOST_BYTES) {
            throw new EtcdFailure("%s has %d keys of %d bytes, and at most %d keys of %d bytes can move"
                    .formatted(keys.prefix(), all.size(), bytes, MOST_KEYS, MOST_BYTES));
        }
        var permitted = Compare.newBuilder()
                .setKey(bytes(keyspace.move()))
                .setTarget(Compare.CompareTarget.VALUE)
                .setValue(bytes(seal.move()));
        require(transact(ifUnchanged(seen)
                .addCompare(permitted)
                .addSuccess(delete(keyspace.move(), ""))
                .addSuccess(put(keys.epoch(), seal.text()))));
    }

    /**
     * Replaces the invitation with the sealed keys, unless another process has. Each lease keeps its ID and starts its TTL after the seal, so it
     * outlasts whatever its holder was granted here.
     */
    void copyTo(Reading invited, ClusterLocation.Sealed seal) {
        var all = all();
        var alive = all.stream()
                .map(KeyValue::getLease)
                .distinct()
                .filter(id -> id == 0 || copyLease(id, invited.member()))
                .toList();
        var request =
                ifUnchanged(invited).addSuccess(put(keys.epoch(), seal.epoch())).addFailure(get(keys.epoch()));
        all.stream()
                .filter(key -> alive.contains(key.getLease()) && !key.getKey().equals(bytes(keys.epoch())))
                .forEach(key -> request.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key.getKey())
                                .setValue(key.getValue())
                                .setLease(key.getLease()))));
        var answer = invited.member().transact(request);
        if (found(answer, 0)
                .flatMap(key -> EpochRecord.parse(key.getValue().toStringUtf8()))
                .isEmpty()) {
            invited.member().require(answer);
        }
    }

    /** False if it has ended. */
    private boolean copyLease(long id, MemberKeys destination) {
        long ttl = lease(stub -> stub.leaseTimeToLive(
                                LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                        .getGrantedTTL())
                .orElse(0L);
        if (ttl > 0) {
            destination.grantOrRenew(id, ttl);
        }
        return ttl > 0;
    }

    /** The lease exists if another process copies too, or if the cluster has only just left this etcd. */
    private void grantOrRenew(long id, long ttlSeconds) {
        var existed = lease(stub -> {
            try {
                stub.leaseGrant(LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(ttlSeconds)
                        .build());
                return false;
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
                    throw refused;
                }
                return true;
            }
        });
        if (existed.orElseThrow() && session.keepAlive(id, TIMEOUT) <= 0) {
            throw new EtcdFailure(url + ": a lease expired during the copy");
        }
    }

    private List<KeyValue> all() {
        var request = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder()
                                .setKey(bytes(keys.prefix()))
                                .setRangeEnd(bytes(keyspace.end()))));
        keyspace.addressKey().ifPresent(key -> request.addSuccess(get(key)));
        return transact(request).getResponsesList().stream()
                .flatMap(response -> response.getResponseRange().getKvsList().stream())
                .toList();
    }

    private TxnRequest.Builder ifUnchanged(Reading seen) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes(keys.epoch()))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(seen.revision()));
    }

    private void require(TxnResponse answer) {
        if (!answer.getSucceeded()) {
            throw new EtcdFailure("%s: a key under %s was modified concurrently".formatted(url, keys.prefix()));
        }
    }

    private TxnResponse transact(TxnRequest.Builder request) {
        return session.ask(
                        TIMEOUT,
                        (channel, limit) -> KVGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                                .txn(request.build()))
                .orElseThrow(() -> new EtcdFailure(url + ": a lease expired during the copy"));
    }

    private <T> Optional<T> lease(Function<LeaseGrpc.LeaseBlockingStub, T> call) {
        return session.ask(
                TIMEOUT,
                (channel, limit) -> call.apply(
                        LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)));
    }

    private static Optional<KeyValue> found(TxnResponse answer, int operation) {
        return answer.getResponses(operation).getResponseRange().getKvsList().stream()
                .findFirst();
    }

    private static RequestOp.Builder get(String key) {
        return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(bytes(key)));
    }

    private static RequestOp.Builder put(String key, String value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
    }

    private static RequestOp.Builder delete(String from, String end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(end)));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @Override
    public void close() {
        session.close();
    }
}
