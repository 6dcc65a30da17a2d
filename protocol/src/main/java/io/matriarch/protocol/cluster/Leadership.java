package io.matriarch.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.Optional;

/**
 * Who leads, by which epoch, on which timeline, and since when.
 *
 * @param begins what WAL it had when it took over: up to there, at least, it is the same as that of the leader before; absent when nobody
 *     knows
 * @param unfinished the failover that promoted it, until a write has been acknowledged
 */
@Withers
public record Leadership(
        InstanceId instance,
        Epoch epoch,
        Timeline timeline,
        Instant since,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Lsn> begins,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LeadershipChange> unfinished)
        implements LeadershipBuilder.With {

    /** Whose failover, if there was one, is complete. */
    public Leadership(InstanceId instance, Epoch epoch, Timeline timeline, Instant since, Optional<Lsn> begins) {
        this(instance, epoch, timeline, since, begins, Optional.empty());
    }
}
