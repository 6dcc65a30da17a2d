package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** A major upgrade, its confirmation or its rollback has ended, as {@code summary} says. */
public record MajorUpgradeEnded(OperationId operation, boolean succeeded, String summary, Instant at)
        implements ClusterEvent {}
