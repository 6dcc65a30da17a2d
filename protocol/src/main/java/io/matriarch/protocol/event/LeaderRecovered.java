package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.Optional;

/**
 * The suspicion has ended without a change of primary, or a primary has reported for the first time since its
 * promotion.
 *
 * @param timeline the one that it writes, if the journal has another because the promotion was not reported
 */
public record LeaderRecovered(
        Epoch epoch,
        InstanceId leader,
        String how,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> timeline,
        Instant at)
        implements ClusterEvent {}
