package io.matriarch.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Restoration;
import java.time.Instant;
import java.util.Optional;

/**
 * Work on one instance that was begun and will end.
 *
 * @param operation the id by which the agent knows whether it did this already
 * @param restoration what a restore is to make
 * @param afterCrash true for the restart of a crashed primary, which has no clients to drain; absent otherwise
 */
public record InstanceTask(
        OperationId operation,
        TaskKind kind,
        Instant startedAt,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Restoration> restoration,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> afterCrash) {

    static InstanceTask restartAfterCrash(OperationId operation, Instant startedAt) {
        return new InstanceTask(operation, TaskKind.RESTART, startedAt, Optional.empty(), Optional.of(true));
    }
}
