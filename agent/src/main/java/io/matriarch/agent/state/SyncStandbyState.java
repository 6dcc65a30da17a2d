package io.matriarch.agent.state;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * The synchronous standby set in quorum mode: what etcd has recorded, and what was applied to PostgreSQL.
 *
 * @param known whether etcd has returned its record since the leader key was acquired
 * @param recorded etcd's record as last read, while the key is held
 * @param applied the set that this agent has applied to PostgreSQL
 * @param foundAsync whether this agent found PostgreSQL without a synchronous set of quorum mode; it matters only until
 *     etcd answers
 * @param lag of the standbys, where the cluster is not strict
 */
@Withers
public record SyncStandbyState(
        boolean known, Optional<StoredStandbys> recorded, Optional<Applied> applied, boolean foundAsync, StandbyLag lag)
        implements SyncStandbyStateBuilder.With {

    public static final SyncStandbyState UNKNOWN =
            new SyncStandbyState(false, Optional.empty(), Optional.empty(), false, StandbyLag.NONE);

    /**
     * A value of {@code synchronous_standby_names}.
     *
     * @param barrier the end of WAL after every process of a running server was signalled; acknowledgements beyond it
     *     count under this set
     * @param end the end of WAL when the last process was seen to have reloaded; no other set acknowledges anything
     *     beyond it
     */
    public record Applied(Epoch epoch, StandbySet standbys, Optional<Lsn> barrier, Optional<Lsn> end) {}

    /** After a read of etcd's record. */
    public SyncStandbyState recorded(Optional<StoredStandbys> seen) {
        return new SyncStandbyState(true, seen, applied, false, lag);
    }

    /** The leadership is over, and another primary may have changed the record. */
    public SyncStandbyState unrecorded() {
        return new SyncStandbyState(false, Optional.empty(), applied, false, lag);
    }

    public SyncStandbyState applied(Epoch epoch, StandbySet standbys, Optional<Lsn> barrier) {
        return withApplied(Optional.of(new Applied(epoch, standbys, barrier, Optional.empty())));
    }

    /** Every process of PostgreSQL has reloaded. */
    public SyncStandbyState reloaded(Optional<Lsn> end) {
        return withApplied(applied.map(now -> new Applied(now.epoch(), now.standbys(), now.barrier(), end)));
    }

    /** PostgreSQL has no synchronous standbys. */
    public SyncStandbyState cleared() {
        return applied(Epoch.NONE, StandbySet.NONE, Optional.empty());
    }

    /** PostgreSQL's setting is unknown. */
    public SyncStandbyState unapplied() {
        return withApplied(Optional.empty());
    }

    public Optional<StoredStandbys> recordedFor(Epoch epoch) {
        return recorded.filter(stored -> stored.record().epoch().equals(epoch));
    }

    /** Whether the primary of that epoch is known to wait for some standbys, so that another set needs no checkpoint. */
    public boolean waitsIn(Epoch epoch) {
        return applied.filter(now -> now.epoch().equals(epoch)
                        && !now.standbys().isEmpty()
                        && now.barrier().isPresent())
                .isPresent();
    }

    public boolean isApplied(Epoch epoch, StandbySet standbys) {
        return applied.filter(now -> now.standbys().equals(standbys))
                .filter(now -> standbys.isEmpty() || now.epoch().equals(epoch))
                .isPresent();
    }
}
