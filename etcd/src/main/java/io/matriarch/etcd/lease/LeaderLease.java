package io.matriarch.etcd.lease;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdSpace;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An agent's access to the leader key and its cluster's other keys. Each call blocks for at most its timeout, and may
 * be made from any thread. The caller reads its monotonic clock before each call, because a lease counts from when the
 * keepalive was sent.
 */
public interface LeaderLease extends AutoCloseable {

    /**
     * Acquires the leader key for {@code epoch} in one transaction. The key has to be free or held by this instance,
     * and the epoch in etcd has to be lower, or equal and recorded by this instance.
     */
    default Acquisition acquire(Epoch epoch, Duration ttl, Duration timeout) {
        return acquire(epoch, Claim.PLAIN, ttl, timeout);
    }

    /**
     * The same in quorum mode: also records the synchronous standbys, and may take the key from an old primary whose
     * standbys have detached.
     */
    Acquisition acquire(Epoch epoch, Claim claim, Duration ttl, Duration timeout);

    /** Calls of other protocols over the same connections; empty where there is no real etcd. */
    Optional<EtcdCaller> caller();

    /**
     * Records other synchronous standbys for the epoch of {@code lease}, if the record still has {@code seenRevision}.
     */
    Recording recordStandbys(LeaseHandle lease, StandbyRecord next, long seenRevision, Duration timeout);

    /**
     * Records whether the standbys of this primary may lag by more than {@code pg_rpo}.
     *
     * @return whether etcd has confirmed it; if not, either value may be on record
     */
    boolean recordLag(LeaseHandle lease, boolean ahead, Duration timeout);

    /** Checks that this instance still holds the key by {@code lease}, and renews it. For a restarted agent. */
    Renewal resume(LeaseHandle lease, Duration timeout);

    /** One keepalive. */
    Renewal renew(LeaseHandle lease, Duration timeout);

    /**
     * A keepalive that also rewrites the keys with their present values. A decider that has started a failover then
     * sees that this instance has remained the primary ({@code LeaderWatch.LeaderKey.Held.affirmedAt}).
     */
    Renewal affirm(LeaseHandle lease, Duration timeout);

    /**
     * Releases the key if this instance holds it, so that the successor need not wait. That includes a key acquired by
     * an earlier request whose response was lost.
     */
    Release release(LeaseHandle lease, Duration timeout);

    /**
     * Publishes this member's key and, on the primary, the cluster's keys. Best effort: false if etcd did not confirm
     * it.
     */
    boolean publish(Publication publication, Duration timeout);

    /**
     * Reads published keys by their names below the cluster's prefix, such as {@code members/pg-test-2}; empty if etcd
     * does not answer.
     */
    Optional<SortedMap<String, String>> readPublished(List<String> names, Duration timeout);

    /** How full etcd is; empty if that is unknown. */
    Optional<EtcdSpace> space(Duration timeout);

    /** Compacts etcd's history before that revision. Best effort. */
    void compact(long revision, Duration timeout);

    @Override
    void close();

    /** The lease by which the leader key is held. */
    record LeaseHandle(long leaseId, Epoch epoch) {}

    /**
     * The conditions and records that go with acquiring the key.
     *
     * @param standbys the synchronous standbys from the first write on; absent in async mode
     * @param revokedAt the revision of the old primary's standby record against which the detached standbys were
     *     counted
     * @param held the epoch of which enough of {@code standbys} have every acknowledged write already, if that is known
     * @param again the claimant has held the key in this epoch, so a key of an earlier epoch is one that a backup of
     *     etcd has brought back
     * @param standbyEpoch the epoch of a standby leader from which the key may be taken, provided that no later epoch
     *     has been acquired
     * @param leastRecorded etcd has had this epoch on record, so a lower one shows that it has lost its data and cannot
     *     refuse a stale claim
     */
    record Claim(
            Optional<StandbySet> standbys,
            Optional<Long> revokedAt,
            Optional<Epoch> held,
            boolean again,
            Optional<Epoch> standbyEpoch,
            Epoch leastRecorded) {
        /** One that replaces no standby leader, and that an empty etcd may grant. */
        public Claim(Optional<StandbySet> standbys, Optional<Long> revokedAt, Optional<Epoch> held, boolean again) {
            this(standbys, revokedAt, held, again, Optional.empty(), Epoch.NONE);
        }

        /** Without synchronous standbys; the key has to be free. */
        public static final Claim PLAIN = new Claim(Optional.empty(), Optional.empty(), Optional.empty(), false);
    }

    /** The result of acquiring the key. */
    sealed interface Acquisition {
        /**
         * This instance holds the key; {@code standbys} is the stored standby record.
         *
         * @param etcdWasEmpty whether it had no epoch on record, and so could not have refused a stale one
         */
        record Taken(LeaseHandle lease, Optional<StoredStandbys> standbys, boolean etcdWasEmpty)
                implements Acquisition {

            /** From an etcd that had an epoch on record. */
            public Taken(LeaseHandle lease, Optional<StoredStandbys> standbys) {
                this(lease, standbys, false);
            }
        }

        /** The old primary's standby record has changed since the detached standbys were counted. */
        record OtherStandbys() implements Acquisition {}

        /** Another instance holds the key. */
        record HeldBy(String holder) implements Acquisition {}

        /** A higher epoch, or the same by another instance, is recorded. */
        record StaleEpoch(Epoch recorded) implements Acquisition {}

        /** etcd gave no usable response, so this instance may or may not hold the key by {@code lease}. */
        record Unknown(String why, Optional<LeaseHandle> lease) implements Acquisition {
            /** Before any request for the key was sent. */
            public Unknown(String why) {
                this(why, Optional.empty());
            }
        }
    }

    /** The result of a keepalive. */
    sealed interface Renewal {
        /**
         * The lease lasts for {@code ttl} from the start of the call; {@code standbys} is the stored standby record.
         */
        record Renewed(Duration ttl, Optional<StoredStandbys> standbys) implements Renewal {
            /** With no standbys recorded. */
            public Renewed(Duration ttl) {
                this(ttl, Optional.empty());
            }
        }

        /** The lease has expired, or another instance holds the key. */
        record Lost(String why) implements Renewal {}

        /** The lease or the key is gone, and so is the record of its epoch: etcd was wiped, or restored from a backup. */
        record Forgotten(String why) implements Renewal {}

        /** etcd did not answer: the lease may have been refreshed or not. */
        record Unknown(String why) implements Renewal {}
    }

    /** The result of recording synchronous standbys. */
    sealed interface Recording {
        /** They are recorded. */
        record Recorded(StoredStandbys standbys) implements Recording {}

        /** This instance does not hold the key, or the record has changed; {@code standbys} is the stored one. */
        record NotRecorded(Optional<StoredStandbys> standbys) implements Recording {}

        /** etcd did not answer: they may be recorded or not. */
        record Unknown(String why) implements Recording {}
    }

    /** The result of releasing the key. */
    sealed interface Release {
        /** This instance does not hold the key, whether or not it did before. */
        record Released() implements Release {}

        /** etcd did not answer; the lease will expire. */
        record Unknown(String why) implements Release {}
    }

    /**
     * What an agent publishes in etcd, in Patroni's layout.
     *
     * @param member JSON for {@code members/<instance>}, kept by the member's own lease of {@code memberTtl}
     * @param clusterKeys further keys below the cluster's prefix, such as status, history, config, initialize; written
     *     only while {@code leader} still holds the leader key
     */
    record Publication(
            InstanceId instance,
            String member,
            Duration memberTtl,
            Optional<LeaseHandle> leader,
            SortedMap<String, String> clusterKeys) {}

    /** Takes the members' names from the cluster's latest settings. This instance's own never changes. */
    void configure(ClusterSettings settings);
}
