package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;

/**
 * A running instance has a health condition, or is healthy again.
 *
 * @param ailment the condition's text; absent if it is healthy
 */
public record InstanceHealthChanged(InstanceId instance, Optional<String> ailment, Instant at)
        implements ClusterEvent {}
