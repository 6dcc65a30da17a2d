package io.matriarch.agent;

import io.matriarch.agent.sync.StandbyLag;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * Whose acknowledgements count, in quorum mode: what etcd has of it and what PostgreSQL was told.
 *
 * @param known whether etcd has said what it has on record, since the key is held
 * @param recorded what etcd was last seen to have, while the key is held
 * @param applied what PostgreSQL counts by, as far as it was told in this life of the agent
 * @param foundAsync whether this agent found PostgreSQL without a synchronous set of quorum mode; it matters only until etcd answers
 * @param lag of the standbys, where the cluster is not strict
 */
@Withers
record Acknowledging(
        boolean known, Optional<StoredStandbys> recorded, Optional<Applied> applied, boolean foundAsync, StandbyLag lag)
        implements AcknowledgingBuilder.With {

    static final Acknowledging UNKNOWN =
            new Acknowledging(false, Optional.empty(), Optional.empty(), false, StandbyLag.NONE);

    /**
     * What PostgreSQL was told.
     *
     * @param barrier the end of WAL after every process of a running server had heard of it; what a standby acknowledges from there on
     *     is counted by it
     * @param end the end of WAL when the last process was seen to have heard of it: nothing beyond is acknowledged by any other set
     */
    record Applied(Epoch epoch, StandbySet standbys, Optional<Lsn> barrier, Optional<Lsn> end) {}

    /** Etcd has said so. */
    Acknowledging recorded(Optional<StoredStandbys> seen) {
        return new Acknowledging(true, seen, applied, false, lag);
    }

    /** Another may lead by now, and have its own on record. */
    Acknowledging unrecorded() {
        return new Acknowledging(false, Optional.empty(), applied, false, lag);
    }

    Acknowledging applied(Epoch epoch, StandbySet standbys, Optional<Lsn> barrier) {
        return withApplied(Optional.of(new Applied(epoch, standbys, barrier, Optional.empty())));
    }

    /** Every process of PostgreSQL has heard of it. */
    Acknowledging heard(Optional<Lsn> end) {
        return withApplied(applied.map(now -> new Applied(now.epoch(), now.standbys(), now.barrier(), end)));
    }

    /** PostgreSQL waits for nobody. */
    Acknowledging countsNobody() {
        return applied(Epoch.NONE, StandbySet.NONE, Optional.empty());
    }

    /** Nothing is known of what PostgreSQL counts by. */
    Acknowledging unapplied() {
        return withApplied(Optional.empty());
    }

    Optional<StoredStandbys> recordedFor(Epoch epoch) {
        return recorded.filter(stored -> stored.record().epoch().equals(epoch));
    }

    /** Whether the primary of that epoch is known to wait for some standbys, so that another set needs no checkpoint. */
    boolean waitsIn(Epoch epoch) {
        return applied.filter(now -> now.epoch().equals(epoch)
                        && !now.standbys().isEmpty()
                        && now.barrier().isPresent())
                .isPresent();
    }

    boolean counts(Epoch epoch, StandbySet standbys) {
        return applied.filter(now -> now.standbys().equals(standbys))
                .filter(now -> standbys.isEmpty() || now.epoch().equals(epoch))
                .isPresent();
    }
}
