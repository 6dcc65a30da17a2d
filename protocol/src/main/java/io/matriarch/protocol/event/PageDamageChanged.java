package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;

/**
 * An instance has a damaged page, or no longer has one.
 *
 * @param damage how it was found; absent after a clone, a restore or a check that found nothing
 */
public record PageDamageChanged(InstanceId instance, Optional<String> damage, Instant at) implements ClusterEvent {}
