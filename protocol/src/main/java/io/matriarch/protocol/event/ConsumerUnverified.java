package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.slot.ConsumerFinding;
import java.time.Instant;

/** A consumer may be ahead of the primary. Its slot stays. */
public record ConsumerUnverified(InstanceId instance, ConsumerFinding finding, Instant at) implements ClusterEvent {}
