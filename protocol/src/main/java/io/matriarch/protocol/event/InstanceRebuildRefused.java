package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.Rebuild;
import java.time.Instant;

/** An instance keeps its data, because a rewind or clone would discard WAL that no decision has given up. */
public record InstanceRebuildRefused(InstanceId instance, Rebuild rebuild, Instant at) implements ClusterEvent {}
