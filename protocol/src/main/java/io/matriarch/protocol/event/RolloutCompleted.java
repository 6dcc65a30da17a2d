package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RestartScope;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Every instance that can be reached has the declared parameters.
 *
 * @param restarted the instances that were restarted, sorted by name
 * @param scope present for a rolling restart or a minor upgrade
 */
public record RolloutCompleted(
        OperationId operation,
        List<InstanceId> restarted,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartScope> scope,
        Instant at)
        implements ClusterEvent {
    public RolloutCompleted {
        restarted = List.copyOf(restarted);
    }
}
