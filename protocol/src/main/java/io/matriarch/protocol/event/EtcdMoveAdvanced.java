package io.matriarch.protocol.event;

import io.matriarch.protocol.internal.etcd.EtcdMove;
import java.time.Instant;

/** A move to another etcd has begun, has entered another phase, or has met an obstacle. */
public record EtcdMoveAdvanced(EtcdMove move, Instant at) implements ClusterEvent {}
