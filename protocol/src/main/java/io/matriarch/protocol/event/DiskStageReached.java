package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.disk.DiskStep;
import java.time.Instant;

/** An agent has found that a disk fills, has acted on that, or has space again. */
public record DiskStageReached(InstanceId instance, DiskStep step, Instant at) implements ClusterEvent {}
