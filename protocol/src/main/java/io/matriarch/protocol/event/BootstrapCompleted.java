package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.RecoveryProgress;
import java.time.Instant;
import java.util.Optional;

/** The first primary accepts writes. */
public record BootstrapCompleted(
        OperationId operation,
        Epoch epoch,
        InstanceId leader,
        SystemIdentifier system,
        Timeline timeline,
        Instant at,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryProgress> recovered)
        implements ClusterEvent {
}
