package io.matriarch.protocol.event;

import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The events of a move to another etcd. */
public interface EtcdEvents {

    /** A move to another etcd has begun, has entered another phase, or has met an obstacle. */
    record EtcdMoveAdvanced(EtcdMove move, Instant at) implements ClusterEvent {}

    /**
     * A move to another etcd has ended.
     *
     * @param succeeded false if it was aborted
     */
    record EtcdMoveEnded(OperationId operation, boolean succeeded, String summary, Instant at)
            implements ClusterEvent {}
}
