package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.protocol.event.ClusterReconfigured;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;

/**
 * What a failover may lose of what was acknowledged: the most that was ever declared, for a cluster goes on for a while as it did
 * before. What standbys have been counted for is never lost all the same ({@link io.matriarch.simulator.invariant.internal.sync.WhatIsAcknowledgedIsHeld}).
 */
public final class Rpo {

    private final long firstBytes;
    private long bytes;

    /** @param bytes declared when the cluster is built */
    public Rpo(long bytes) {
        this.firstBytes = bytes;
        this.bytes = bytes;
    }

    public void on(Happening happening) {
        if (happening instanceof EventPersisted persisted && persisted.event() instanceof ClusterReconfigured changed) {
            bytes = Math.max(bytes, changed.settings().rpoBytes());
        }
    }

    public long bytes() {
        return bytes;
    }

    /** Whether more may be lost than was declared when the cluster was built, which is what its figures are measured by. */
    public boolean isRaised() {
        return bytes > firstBytes;
    }

    /** Whether no write was ever to be acknowledged without standbys. */
    public boolean isAlwaysQuorum() {
        return bytes == 0;
    }
}
