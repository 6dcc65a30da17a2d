package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RestartScope;
import java.time.Instant;
import java.util.Optional;

/** A rollout is aborted, for example because PostgreSQL rejects a parameter or an instance did not come back. */
public record RolloutAbandoned(
        OperationId operation,
        String reason,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartScope> scope,
        Instant at)
        implements ClusterEvent {}
