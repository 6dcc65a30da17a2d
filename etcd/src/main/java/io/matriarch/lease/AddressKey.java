package io.matriarch.lease;

import java.time.Duration;
import java.util.Optional;

/**
 * A cluster's virtual address in etcd: a key that says which host has it. Calls block for at most {@code patience} each, and are made by one
 * thread at a time.
 */
public interface AddressKey extends AutoCloseable {

    /** How writing the key went. */
    enum Outcome {
        WRITTEN,
        /** Another has written it, or taken a later epoch. */
        REFUSED,
        /** etcd did not answer: it may be written or not. */
        SILENT
    }

    /**
     * Sees to it that this node knows since when the key has not been written, for the day on which it needs that; to be called again and again.
     *
     * @param quiet after how long without a word etcd is asked
     * @return when to call again
     */
    Duration follow(Duration quiet, Duration patience);

    /** What the key says now, and since when; empty when etcd does not answer. */
    Optional<AddressSight> look(Duration patience);

    /** Writes the key if nobody has since it was {@code seen}, and this instance has taken the last epoch. */
    Outcome take(AddressRecord record, AddressSight seen, Duration patience);

    /** Writes the key again if it still says {@code record}, and nobody has taken a later epoch. */
    Outcome renew(AddressRecord record, Duration patience);

    /** Deletes the key if it is still ours, so that the next need not wait. Best effort: it goes by itself. */
    void release(Duration patience);

    @Override
    void close();
}
