package io.matriarch.protocol.event;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** Too few standbys have detached in time, or the standby record has changed; {@code reason} has the numbers. */
public record RevocationAbandoned(OperationId operation, Epoch epoch, String reason, Instant at)
        implements ClusterEvent {}
