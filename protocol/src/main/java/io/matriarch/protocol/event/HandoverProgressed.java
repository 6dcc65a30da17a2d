package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/**
 * An adoption or a release is at {@code step}.
 *
 * @param instance the standby that is moved now; in a release, a member that is left out from now on
 * @param problem why the step has not finished; for {@link HandoverStep#UNDO}, why the adoption is undone
 * @param primaryLost true if the problem is that a release finds the primary unreachable or stopped
 */
public record HandoverProgressed(
        OperationId operation,
        HandoverStep step,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> instance,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> problem,
        Instant at,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> primaryLost)
        implements ClusterEvent {

    /** With no problem, or any but a lost primary. */
    public HandoverProgressed(
            OperationId operation,
            HandoverStep step,
            Optional<InstanceId> instance,
            Optional<String> problem,
            Instant at) {
        this(operation, step, instance, problem, at, Optional.empty());
    }
}
