package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/**
 * The cluster is not managed any more. Data stays on the nodes unless {@code dataDeleted}.
 *
 * @param retires true where this ends the incarnations of its members; absent where they may run on
 */
public record ClusterRemoved(
        OperationId operation,
        boolean dataDeleted,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> retires,
        Instant at)
        implements ClusterEvent {

    /** One whose members may run on. */
    public ClusterRemoved(OperationId operation, boolean dataDeleted, Instant at) {
        this(operation, dataDeleted, Optional.empty(), at);
    }
}
