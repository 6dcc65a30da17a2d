package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;

/**
 * The last leader that an agent was told of. It stays on the host through a {@code remove} and the loss of the journal
 * and of etcd, and an adoption reads it.
 *
 * @param writable false in a standby cluster
 * @param ownTimeline the last that this cluster wrote itself; it stays when the cluster becomes a standby cluster,
 *     until the data are replaced
 * @param unconfirmedFrom where its WAL ended when it took the leader key from an empty etcd to start as primary. It may
 *     have been replaced before that, so only a decision that relies on a later position can have known what it has
 *     written since
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record LastLeader(
        InstanceId instance,
        Epoch epoch,
        boolean writable,
        Optional<Timeline> ownTimeline,
        DiscardableWal givenUp,
        Optional<Lsn> unconfirmedFrom) {

    /** The same for a data directory that is a fresh clone. */
    public LastLeader cloned() {
        return new LastLeader(instance, epoch, writable, ownTimeline.filter(_ -> writable), givenUp, Optional.empty());
    }

    public LastLeader unconfirmed(Lsn from) {
        return new LastLeader(instance, epoch, writable, ownTimeline, givenUp, Optional.of(from));
    }

    public LastLeader confirmed() {
        return new LastLeader(instance, epoch, writable, ownTimeline, givenUp, Optional.empty());
    }
}
