package io.matriarch.protocol.internal.discard;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;

/**
 * The last leader that an agent was told of. It stays on the host through a {@code remove} and the loss of the journal and of etcd, and an
 * adoption reads it.
 *
 * @param writable false in a standby cluster
 * @param ownTimeline the last that this cluster wrote itself; it stays when the cluster becomes a standby cluster, until the data are replaced
 * @param unconfirmed whether this member has taken the leader key from an empty etcd, and was not told to lead since. It may have been replaced
 *     before that, so no decision can have named what it has written
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record LastLeader(
        InstanceId instance,
        Epoch epoch,
        boolean writable,
        Optional<Timeline> ownTimeline,
        GivenUp givenUp,
        boolean unconfirmed) {

    /** The same for a data directory that is a fresh clone. */
    public LastLeader cloned() {
        return new LastLeader(instance, epoch, writable, ownTimeline.filter(_ -> writable), givenUp, false);
    }

    public LastLeader withUnconfirmed(boolean next) {
        return new LastLeader(instance, epoch, writable, ownTimeline, givenUp, next);
    }
}
