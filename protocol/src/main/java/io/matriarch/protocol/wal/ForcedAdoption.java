package io.matriarch.protocol.wal;

import io.matriarch.protocol.id.Epoch;

/** An adoption with {@code failover --force} leaves out members that may have led in epochs, and on timelines, of which no reachable one knows. */
public final class ForcedAdoption {

    public static final int SKIPPED_EPOCHS = 100;

    private ForcedAdoption() {}

    /** Whether a cluster in {@code epoch} can have been adopted by force. The skipped epochs show that also after the journal and etcd are lost. */
    public static boolean mayPrecede(Epoch epoch) {
        return epoch.value() >= SKIPPED_EPOCHS;
    }
}
