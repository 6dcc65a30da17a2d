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
 */
public record HandoverProgressed(
        OperationId operation,
        HandoverStep step,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> instance,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> problem,
        Instant at)
        implements ClusterEvent {}
