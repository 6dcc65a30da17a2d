package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/** The events of {@code adopt} and {@code release}. */
public interface HandoverEvents {

    /** An adoption or a release begins with {@code step}. PostgreSQL keeps running, and no failover is decided until it has ended. */
    record HandoverStarted(OperationId operation, HandoverKind kind, HandoverStep step, Instant at)
            implements ClusterEvent {}

    /**
     * An adoption or a release is at {@code step}.
     *
     * @param instance the standby that is moved now; in a release, a member that is left out from now on
     * @param problem why the step has not finished; for {@link HandoverStep#UNDO}, why the adoption is undone
     * @param primaryLost true if the problem is that a release finds the primary unreachable or stopped
     */
    record HandoverProgressed(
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

    /**
     * An adoption or a release is over.
     *
     * @param failure why it was aborted; absent if it completed
     */
    record HandoverEnded(
            OperationId operation,
            HandoverKind kind,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
            Instant at)
            implements ClusterEvent {}
}
