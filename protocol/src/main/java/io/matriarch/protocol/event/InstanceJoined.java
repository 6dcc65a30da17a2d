package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.QuarantinedWal;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.Optional;

/**
 * An instance streams and has caught up, as confirmed by the primary.
 *
 * @param quarantined the WAL that it last put into quarantine, if that was within a day
 * @param lastRebuiltIn the epoch of its last rewind or clone, 0 if it had none; absent where its agent does not say
 */
public record InstanceJoined(
        InstanceId instance,
        Timeline timeline,
        String how,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<QuarantinedWal> quarantined,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> lastRebuiltIn,
        Instant at)
        implements ClusterEvent {
}
