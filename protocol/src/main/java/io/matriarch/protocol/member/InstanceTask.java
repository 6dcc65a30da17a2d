package io.matriarch.protocol.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/**
 * A running task on one instance.
 *
 * @param operation by which the agent recognizes a task that it has already done
 * @param restoration the target of a restore
 * @param afterCrash true for the restart of a crashed primary, which has no clients to drain; absent otherwise
 */
public record InstanceTask(
        OperationId operation,
        TaskKind kind,
        Instant startedAt,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreSpec> restoration,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> afterCrash) {

    public static InstanceTask restartAfterCrash(OperationId operation, Instant startedAt) {
        return new InstanceTask(operation, TaskKind.RESTART, startedAt, Optional.empty(), Optional.of(true));
    }
}
