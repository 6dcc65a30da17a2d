package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.slot.ConsumerFinding;
import java.time.Instant;

/** A consumer is proven to be ahead of the primary. This permits the primary's agent to drop its slot. */
public record ConsumerStopped(InstanceId instance, ConsumerFinding finding, Instant at) implements ClusterEvent {}
