package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/**
 * A move to another etcd has ended.
 *
 * @param succeeded false if it was aborted
 */
public record EtcdMoveEnded(OperationId operation, boolean succeeded, String summary, Instant at)
        implements ClusterEvent {}
