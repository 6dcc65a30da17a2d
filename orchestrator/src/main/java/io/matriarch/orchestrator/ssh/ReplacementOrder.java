package io.matriarch.orchestrator.ssh;

import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Has the agent of a primary replaced after those of its standbys. The orchestrator gets no reports from an agent that waits for its turn. A
 * failover needs the standbys' agents and not the primary's, and a primary that reports would drop silent standbys from its synchronous set.
 */
final class ReplacementOrder {

    /** A standby's agent is waiting for its replacement, or is being replaced. */
    interface Pending extends AutoCloseable {
        @Override
        void close();
    }

    private final Map<ClusterName, ReadWriteLock> clusters = new ConcurrentHashMap<>();

    /** Never blocks for long. To be closed by the same thread. */
    Pending standby(ClusterName cluster) {
        var shared = of(cluster).readLock();
        // Unlike lock(), this passes a primary that waits.
        if (!shared.tryLock()) {
            shared.lock();
        }
        return shared::unlock;
    }

    /** Whether no standby of the cluster was pending any more within {@code timeout}. */
    boolean awaitStandbys(ClusterName cluster, Duration timeout) throws InterruptedException {
        var exclusive = of(cluster).writeLock();
        var free = exclusive.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (free) {
            exclusive.unlock();
        }
        return free;
    }

    private ReadWriteLock of(ClusterName cluster) {
        return clusters.computeIfAbsent(cluster, _ -> new ReentrantReadWriteLock());
    }
}
