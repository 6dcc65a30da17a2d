package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RestartPlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Other parameters of PostgreSQL are brought to all instances: read anew where that is enough, by a restart of one instance after the
 * other where it is not.
 *
 * @param parameters the names of those that are declared otherwise than before; empty when it is about what a restart still waits for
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
