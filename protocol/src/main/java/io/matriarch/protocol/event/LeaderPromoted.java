package io.matriarch.protocol.event;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;

/**
 * The candidate of a failover is the primary, and no write has been acknowledged yet. The failover ends with {@link FailoverCompleted} once
 * one is, or with {@link FailoverAbandoned} if the next change of leader begins first.
 */
public record LeaderPromoted(OperationId operation, Epoch epoch, InstanceId leader, Timeline timeline, Instant at)
        implements ClusterEvent {}
