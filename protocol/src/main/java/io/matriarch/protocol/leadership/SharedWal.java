package io.matriarch.protocol.leadership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;

/**
 * The WAL that a new primary has from the old one. Another standby of the old primary whose WAL ends no later on the
 * same timeline has not diverged, so it can stream from the new primary without a check.
 *
 * @param epoch of the old primary
 * @param end the end of that WAL on the new primary, which has received nothing more
 * @param complete the other standbys that have exactly this WAL; absent if none is known to
 */
public record SharedWal(
        Epoch epoch,
        Timeline timeline,
        Lsn end,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<InstanceId>> complete) {

    public SharedWal {
        complete = complete.map(List::copyOf);
    }

    /** WAL that no other standby is known to have. */
    public SharedWal(Epoch epoch, Timeline timeline, Lsn end) {
        this(epoch, timeline, end, Optional.empty());
    }

    /** The same with other standbys that have all of it. */
    public SharedWal with(List<InstanceId> others) {
        return new SharedWal(epoch, timeline, end, Optional.of(others).filter(some -> !some.isEmpty()));
    }

    /** The epoch of which a quorum of {@code standbys} has every acknowledged write already, if that is so. */
    public Optional<Epoch> heldBy(StandbySet standbys) {
        return complete.filter(_ -> !standbys.isEmpty())
                .filter(have -> standbys.count(have) >= standbys.acknowledgements())
                .map(_ -> epoch);
    }
}
