package io.matriarch.etcd.lease;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.util.Optional;

/**
 * The leader key, the epoch key and the standbys' key as of one revision of etcd.
 *
 * @param leader absent if the key is free
 * @param epoch absent if no epoch was ever acquired
 * @param standbys absent if no primary ever had synchronous standbys
 * @param revision etcd's, of the whole store
 * @param ahead absent when no asynchronous primary has checked its replication lag
 */
public record LeaderSnapshot(
        Optional<Stored> leader,
        Optional<Stored> epoch,
        Optional<Stored> standbys,
        long revision,
        Optional<Stored> ahead) {

    private static final CachingParser<EpochRecord> EPOCHS = new CachingParser<>(EpochRecord::parse);
    private static final CachingParser<StandbyRecord> STANDBYS = new CachingParser<>(StandbyKey::parse);

    /** The primary that has recorded that its standbys may lag by more than {@code pg_rpo}. */
    Optional<String> primaryAhead() {
        return ahead.map(Stored::value).filter(name -> !name.isEmpty());
    }

    /** Present during and after a move to another etcd: then these keys say nothing about the cluster. */
    Optional<String> whyElsewhere() {
        return epoch.flatMap(ClusterLocation::whyElsewhere);
    }

    long aheadRevision() {
        return ahead.map(Stored::modRevision).orElse(0L);
    }

    /** The epoch key: epoch 0 if it is absent, and empty if it cannot be parsed. */
    public Optional<EpochRecord> recorded() {
        return epoch.isEmpty()
                ? Optional.of(new EpochRecord(Epoch.NONE, "nobody"))
                : epoch.flatMap(stored -> EPOCHS.read(stored.value()));
    }

    /** 0 for an absent key, as in etcd's comparisons. */
    long leaderRevision() {
        return leader.map(Stored::modRevision).orElse(0L);
    }

    long epochRevision() {
        return epoch.map(Stored::modRevision).orElse(0L);
    }

    long standbysRevision() {
        return standbys.map(Stored::modRevision).orElse(0L);
    }

    /** The record of synchronous standbys; empty if there is none, or it cannot be parsed. */
    Optional<StoredStandbys> storedStandbys() {
        return standbys.flatMap(stored ->
                STANDBYS.read(stored.value()).map(record -> new StoredStandbys(record, stored.modRevision())));
    }

    boolean isLedBy(String instance, long leaseId) {
        return leader.filter(stored -> stored.value().equals(instance) && stored.leaseId() == leaseId)
                .isPresent();
    }
}
