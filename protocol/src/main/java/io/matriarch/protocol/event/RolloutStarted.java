package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RestartPlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A rollout has begun. It reloads the parameters where that is enough, and otherwise restarts one instance at a time.
 *
 * @param parameters the names of the changed parameters; empty if it only applies pending restarts
 * @param restart present if an operator has asked for a rolling restart or a minor upgrade
 */
public record RolloutStarted(
        OperationId operation,
        List<String> parameters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartPlan> restart,
        Instant at)
        implements ClusterEvent {
    public RolloutStarted {
        parameters = List.copyOf(parameters);
    }

    /** Of changed parameters. */
    public RolloutStarted(OperationId operation, List<String> parameters, Instant at) {
        this(operation, parameters, Optional.empty(), at);
    }
}
