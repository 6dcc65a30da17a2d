package io.matriarch.simulator.invariant;

import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;

/**
 * The largest {@code pg_rpo} ever declared, because a change takes a while to apply. Writes that synchronous standbys
 * have acknowledged are checked separately.
 */
public final class Rpo {

    private final long firstBytes;
    private long bytes;

    /** @param bytes declared when the cluster is built */
    public Rpo(long bytes) {
        this.firstBytes = bytes;
        this.bytes = bytes;
    }

    public void on(TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof ClusterReconfigured changed) {
            bytes = Math.max(bytes, changed.settings().rpoBytes());
        }
    }

    public long bytes() {
        return bytes;
    }

    /** Whether {@code pg_rpo} was raised above its initial value, by which the report measures. */
    public boolean isRaised() {
        return bytes > firstBytes;
    }

    /** Whether no write was ever to be acknowledged without standbys. */
    public boolean isAlwaysQuorum() {
        return bytes == 0;
    }
}
