package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;

/**
 * An instance belongs to the cluster no more. Its data stays on its node unless {@code dataDeleted}.
 *
 * @param retires true where this ends the incarnation of its name; absent in events of 0.5.0 and earlier
 */
public record InstanceRemoved(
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
