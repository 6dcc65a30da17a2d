package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;

/** An instance that had joined is unreachable, or has stopped streaming. */
public record InstanceLost(InstanceId instance, String reason, Instant at) implements ClusterEvent {}
