package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.Optional;

/**
 * The suspicion has passed without a change of leader; or a leader is heard for the first time since it was promoted.
 *
 * @param timeline on which it writes, where the journal had another: when it was promoted nobody heard of it
 */
public record LeaderRecovered(
        Epoch epoch,
        InstanceId leader,
        String how,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> timeline,
        Instant at)
        implements ClusterEvent {}
