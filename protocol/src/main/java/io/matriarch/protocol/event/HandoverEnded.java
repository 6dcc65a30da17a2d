package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/**
 * An adoption or a release is over.
 *
 * @param failure why it was aborted; absent if it completed
 */
public record HandoverEnded(
        OperationId operation,
        HandoverKind kind,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
        Instant at)
        implements ClusterEvent {}
