package io.matriarch.protocol.event;

import java.time.Instant;

/** Automatic failover is resumed. */
public record ClusterResumed(Instant at) implements ClusterEvent {}
