package io.matriarch.etcd.lease;

import io.matriarch.etcd.client.EtcdReply.Answer;
import io.matriarch.etcd.client.EtcdReply.NoAnswer;
import io.matriarch.etcd.client.EtcdReply.NoSuchLease;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdStep.Done;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Publishes an agent's member key and, on the primary, the cluster's keys. It writes only changes, because each write
 * is a disk flush on every member of etcd and stays in its history until a compaction. For one publication at a time.
 */
final class MemberKey {

    private final LeaderTransactions transactions;
    private final Supplier<String> key;

    private Optional<MemberLease> lease = Optional.empty();
    private Optional<LeaseHandle> writtenAs = Optional.empty();
    private SortedMap<String, String> written = new TreeMap<>();

    MemberKey(LeaderTransactions transactions, Supplier<String> key) {
        this.transactions = transactions;
        this.key = key;
    }

    private record MemberLease(long id, Duration ttl) {}

    /** Keeps, restores or rewrites the member's key, then writes what is new of the cluster's; false when that failed. */
    EtcdStep<Boolean> publish(Publication publication) {
        var kept = lease.filter(held -> held.ttl().equals(publication.memberTtl()));
        if (kept.isEmpty()) {
            return grantAndWrite(publication);
        }
        var leaseId = kept.get().id();
        return new EtcdStep.KeepAlive<>(leaseId, LeaderTransactions.readOne(key.get()), reply -> switch (reply) {
            case Answer<EtcdStep.KeepAliveResult>(var beat) -> {
                if (beat.remaining() <= 0) {
                    yield grantAndWrite(publication);
                }
                var shown = LeaderTransactions.one(beat.answer())
                        .filter(stored ->
                                stored.leaseId() == leaseId && stored.value().equals(publication.member()));
                yield shown.isPresent()
                        ? publishCluster(publication)
                        : write(publication, leaseId, () -> publishCluster(publication));
            }
            case NoSuchLease<EtcdStep.KeepAliveResult> gone -> grantAndWrite(publication);
            case NoAnswer<EtcdStep.KeepAliveResult> silence -> new Done<>(false);
        });
    }

    private EtcdStep<Boolean> grantAndWrite(Publication publication) {
        var earlier = lease;
        lease = Optional.empty();
        return new EtcdStep.Grant<>(publication.memberTtl(), reply -> switch (reply) {
            case Answer<Long>(var leaseId) -> {
                lease = Optional.of(new MemberLease(leaseId, publication.memberTtl()));
                yield write(publication, leaseId, () -> revokeAndPublishCluster(earlier, publication));
            }
            case NoSuchLease<Long> never -> new Done<>(false);
            case NoAnswer<Long> silence -> new Done<>(false);
        });
    }

    private EtcdStep<Boolean> revokeAndPublishCluster(Optional<MemberLease> earlier, Publication publication) {
        // Best effort: otherwise the old lease expires.
        return earlier.<EtcdStep<Boolean>>map(old -> new EtcdStep.Revoke<>(old.id(), _ -> publishCluster(publication)))
                .orElseGet(() -> publishCluster(publication));
    }

    private EtcdStep<Boolean> write(Publication publication, long leaseId, Supplier<EtcdStep<Boolean>> then) {
        return transact(LeaderTransactions.write(key.get(), publication.member(), leaseId), then);
    }

    private EtcdStep<Boolean> publishCluster(Publication publication) {
        if (!writtenAs.equals(publication.leader())) {
            // Another primary may have written these keys in between.
            writtenAs = publication.leader();
            written = new TreeMap<>();
        }
        if (publication.leader().isEmpty()) {
            return new Done<>(true);
        }
        var fresh = new TreeMap<String, String>();
        publication.clusterKeys().forEach((name, value) -> {
            if (!value.equals(written.get(name))) {
                fresh.put(name, value);
            }
        });
        if (fresh.isEmpty()) {
            return new Done<>(true);
        }
        var record = new EpochRecord(
                publication.leader().get().epoch(), publication.instance().value());
        return transact(transactions.writeAsLeader(record, fresh), () -> {
            written.putAll(fresh);
            return new Done<>(true);
        });
    }

    private EtcdStep<Boolean> transact(EtcdTransaction transaction, Supplier<EtcdStep<Boolean>> then) {
        return new EtcdStep.Transact<>(transaction, reply -> switch (reply) {
            case Answer<EtcdTransaction.Answer>(var answer) -> answer.succeeded() ? then.get() : new Done<>(false);
            case NoSuchLease<EtcdTransaction.Answer> gone -> {
                lease = Optional.empty();
                yield new Done<>(false);
            }
            case NoAnswer<EtcdTransaction.Answer> silence -> new Done<>(false);
        });
    }
}
