package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.wal.QuarantinedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Instant;
import java.util.Optional;

/** The events of single instances: membership, health and rebuilds. */
public interface InstanceEvents {

    /** An instance was declared. */
    record InstanceAdded(InstanceSpec instance, Instant at) implements ClusterEvent {}

    /**
     * An instance belongs to the cluster no more. Its data stays on its node unless {@code dataDeleted}.
     *
     * @param retires true where this ends the incarnation of its name; absent in events of 0.5.0 and earlier
     */
    record InstanceRemoved(
            InstanceId instance,
            boolean dataDeleted,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> retires,
            Instant at)
            implements ClusterEvent {

        /** One that ends the incarnation. */
        public InstanceRemoved(InstanceId instance, boolean dataDeleted, Instant at) {
            this(instance, dataDeleted, Optional.of(true), at);
        }
    }

    /** An instance was given another role or other tags. */
    record InstanceRedeclared(InstanceSpec instance, Instant at) implements ClusterEvent {}

    /**
     * An instance streams and has caught up, as confirmed by the primary.
     *
     * @param quarantined the WAL that it last put into quarantine, if that was within a day
     * @param lastRebuiltIn the epoch of its last rewind or clone, 0 if it had none; absent where its agent does not say
     */
    record InstanceJoined(
            InstanceId instance,
            Timeline timeline,
            String how,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<QuarantinedWal> quarantined,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> lastRebuiltIn,
            Instant at)
            implements ClusterEvent {}

    /** An instance that had joined is unreachable, or has stopped streaming. */
    record InstanceLost(InstanceId instance, String reason, Instant at) implements ClusterEvent {}

    /**
     * A running instance has a health condition, or is healthy again.
     *
     * @param ailment the condition's text; absent if it is healthy
     */
    record InstanceHealthChanged(InstanceId instance, Optional<String> ailment, Instant at) implements ClusterEvent {}

    /** An agent has started to rewind or clone its instance. */
    record InstanceRebuildStarted(InstanceId instance, Rebuild rebuild, Instant at) implements ClusterEvent {}

    /** An instance keeps its data, because a rewind or clone would discard WAL that no decision has given up. */
    record InstanceRebuildRefused(InstanceId instance, Rebuild rebuild, Instant at) implements ClusterEvent {}

    /** An agent has found that a disk fills, has acted on that, or has space again. */
    record DiskStageReached(InstanceId instance, DiskStep step, Instant at) implements ClusterEvent {}

    /** An agent is told to write its server's configuration again and to reload it. */
    record InstanceReloadOrdered(InstanceId instance, Instant at) implements ClusterEvent {}
}
