package io.matriarch.core.replication;

import io.matriarch.core.observation.Timings;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;

/** What the plan of an operation says about a cluster's durability mode. */
public final class DurabilityMessages {

    private DurabilityMessages() {}

    /** The mode of a writable cluster with these settings, and what it means for commits. */
    public static String mode(ClusterSettings settings) {
        if (settings.rpoBytes() != 0) {
            return "async mode, in which " + asyncLoss(settings);
        }
        return "quorum mode, in which each commit waits for a standby"
                + (SyncPolicy.of(settings).strict() ? "" : " while one keeps up");
    }

    /** What a failover in async mode may lose. */
    public static String asyncLoss(ClusterSettings settings) {
        return "a failover may lose acknowledged commits (pg_rpo %s): those of up to %d s if the primary is cut off, and older ones if its standbys lag"
                .formatted(
                        Amounts.bytes(settings.rpoBytes()), Timings.of(settings).cutOffSeconds());
    }
}
