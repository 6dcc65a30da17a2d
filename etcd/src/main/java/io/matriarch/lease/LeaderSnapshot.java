package io.matriarch.lease;

import io.matriarch.lease.EtcdTransaction.Stored;
import io.matriarch.lease.internal.Residence;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.id.Epoch;
import java.util.Optional;

/**
 * The leader key, the epoch key and the standbys' key as of one revision of etcd.
 *
 * @param leader absent when nobody holds the key
 * @param epoch absent when no epoch was ever taken
 * @param standbys absent when no leader ever counted acknowledgements
 * @param revision etcd's, of the whole store
 * @param ahead absent when no asynchronous primary has checked its replication lag
 */
public record LeaderSnapshot(
        Optional<Stored> leader,
        Optional<Stored> epoch,
        Optional<Stored> standbys,
        long revision,
        Optional<Stored> ahead) {

    private static final KeyReader<EpochRecord> EPOCHS = new KeyReader<>(EpochRecord::parse);
    private static final KeyReader<StandbyRecord> STANDBYS = new KeyReader<>(StandbyKey::parse);

    /** The primary that has recorded that its standbys may lag by more than {@code pg_rpo}. */
    Optional<String> primaryAhead() {
        return ahead.map(Stored::value).filter(name -> !name.isEmpty());
    }

    /** Present during and after a move to another etcd: then these keys say nothing about the cluster. */
    Optional<String> whyElsewhere() {
        return epoch.flatMap(Residence::whyElsewhere);
    }

    long aheadRevision() {
        return ahead.map(Stored::modRevision).orElse(0L);
    }

    /** What the epoch key says: epoch 0 of nobody when it is absent, empty when it cannot be read. */
    public Optional<EpochRecord> recorded() {
        return epoch.isEmpty()
                ? Optional.of(new EpochRecord(Epoch.NONE, "nobody"))
                : epoch.flatMap(stored -> EPOCHS.read(stored.value()));
    }

    /** What etcd compares an absent key with, too: 0. */
    long leaderRevision() {
        return leader.map(Stored::modRevision).orElse(0L);
    }

    long epochRevision() {
        return epoch.map(Stored::modRevision).orElse(0L);
    }

    long standbysRevision() {
        return standbys.map(Stored::modRevision).orElse(0L);
    }

    /** Whose acknowledgements the leader may count; empty when nobody's were ever recorded, or they cannot be read. */
    Optional<StoredStandbys> storedStandbys() {
        return standbys.flatMap(stored ->
                STANDBYS.read(stored.value()).map(record -> new StoredStandbys(record, stored.modRevision())));
    }

    boolean isLedBy(String instance, long leaseId) {
        return leader.filter(stored -> stored.value().equals(instance) && stored.leaseId() == leaseId)
                .isPresent();
    }
}
