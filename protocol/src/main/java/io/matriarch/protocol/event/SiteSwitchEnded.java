package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** This cluster's part in a change of direction is over. */
public record SiteSwitchEnded(OperationId operation, boolean succeeded, String summary, Instant at)
        implements ClusterEvent {}
