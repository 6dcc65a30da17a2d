package io.matriarch.protocol.leadership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.Optional;

/**
 * The primary, with its epoch and timeline.
 *
 * @param begins its WAL position when it was promoted, up to which it has the same WAL as its predecessor; absent if
 *     unknown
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

    /** Without an unfinished failover. */
    public Leadership(InstanceId instance, Epoch epoch, Timeline timeline, Instant since, Optional<Lsn> begins) {
        this(instance, epoch, timeline, since, begins, Optional.empty());
    }
}
