package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.Rebuild;
import java.time.Instant;

/** An agent has started to rewind or clone its instance. */
public record InstanceRebuildStarted(InstanceId instance, Rebuild rebuild, Instant at) implements ClusterEvent {}
