package io.matriarch.etcd.vip;

import java.time.Duration;
import java.util.Optional;

/**
 * The key in etcd that says which host has a cluster's virtual IP. Each call blocks for at most its timeout. For one
 * thread at a time.
 */
public interface VirtualIpKey extends AutoCloseable {

    /** The result of writing the key. */
    enum Outcome {
        WRITTEN,
        /** Another instance has written it, or has acquired a later epoch. */
        REFUSED,
        /** etcd did not answer, so the write may or may not have happened. */
        UNKNOWN
    }

    /**
     * Watches the key, so that this node knows for how long it has not been written when it has to take the address
     * over. Call it repeatedly.
     *
     * @param quiet for how long the watch may be silent before the key is read
     * @return when to call again
     */
    Duration watch(Duration quiet, Duration timeout);

    /** Reads the key; empty if etcd does not answer. */
    Optional<VirtualIpObservation> read(Duration timeout);

    /** Writes the key if it is unchanged since {@code seen}, and this instance has acquired the last epoch. */
    Outcome take(VirtualIpRecord record, VirtualIpObservation seen, Duration timeout);

    /** Writes the key again if it still holds {@code record}, and no later epoch has been acquired. */
    Outcome renew(VirtualIpRecord record, Duration timeout);

    /**
     * Deletes the key if this instance holds it, so that the successor need not wait. Best effort: otherwise its lease
     * expires.
     */
    void release(Duration timeout);

    @Override
    void close();
}
