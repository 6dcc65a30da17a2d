package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** An adoption or a release begins with {@code step}. PostgreSQL keeps running, and no failover is decided until it has ended. */
public record HandoverStarted(OperationId operation, HandoverKind kind, HandoverStep step, Instant at)
        implements ClusterEvent {}
