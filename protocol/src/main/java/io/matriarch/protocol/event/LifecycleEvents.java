package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Instant;
import java.util.Optional;

/** The events of a cluster as a whole, from its registration to its removal. */
public interface LifecycleEvents {

    /** A cluster was declared, and is managed from here on. */
    record ClusterRegistered(ClusterName cluster, ClusterSettings settings, Instant at) implements ClusterEvent {}

    /** The settings of the cluster were changed. */
    record ClusterReconfigured(ClusterSettings settings, Instant at) implements ClusterEvent {}

    /** The first primary is being created, by initdb or from its existing data directory. */
    record BootstrapStarted(OperationId operation, Epoch epoch, InstanceId leader, Instant at)
            implements ClusterEvent {}

    /** The first primary accepts writes. */
    record BootstrapCompleted(
            OperationId operation,
            Epoch epoch,
            InstanceId leader,
            SystemIdentifier system,
            Timeline timeline,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryProgress> recovered)
            implements ClusterEvent {}

    /**
     * Automatic failover is suspended.
     *
     * @param handsOff true if agents also start and reconfigure nothing; absent otherwise
     */
    record ClusterPaused(
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) implements ClusterEvent {

        /** Without hands-off. */
        public ClusterPaused(Instant at) {
            this(at, Optional.empty());
        }
    }

    /** Automatic failover is resumed. */
    record ClusterResumed(Instant at) implements ClusterEvent {}

    /** An operator's command was refused, and why. */
    record CommandRefused(String command, String code, String reason, Instant at) implements ClusterEvent {}

    /** All instances are being stopped and removed. */
    record ClusterRemovalStarted(OperationId operation, boolean deleteData, Instant at) implements ClusterEvent {}

    /**
     * The cluster is not managed any more. Data stays on the nodes unless {@code dataDeleted}.
     *
     * @param retires true where this ends the incarnations of its members; absent where they may run on
     */
    record ClusterRemoved(
            OperationId operation,
            boolean dataDeleted,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> retires,
            Instant at)
            implements ClusterEvent {

        /** One whose members may run on. */
        public ClusterRemoved(OperationId operation, boolean dataDeleted, Instant at) {
            this(operation, dataDeleted, Optional.empty(), at);
        }
    }
}
