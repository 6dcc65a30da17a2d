package io.matriarch.etcd.client;

import java.util.List;
import java.util.Optional;

/**
 * A transaction of etcd: carried out at one revision, or not at all.
 *
 * @param when what must hold for {@code then}
 * @param then what is done when all of it holds
 * @param otherwise what is done when not
 */
public record EtcdTransaction(List<Condition> when, List<Operation> then, List<Operation> otherwise) {

    public EtcdTransaction {
        when = List.copyOf(when);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
    }

    /**
     * A key's content.
     *
     * @param modRevision the store's revision at which it was last written
     * @param leaseId 0 if it is bound to no lease
     */
    public record Stored(String value, long modRevision, long leaseId) {}

    /** A comparison of one key. */
    public sealed interface Condition {
        /**
         * The key was last written at that revision of the store.
         *
         * @param modRevision 0 for a key that does not exist
         */
        record Unchanged(String key, long modRevision) implements Condition {}

        /** The key exists and has that value. */
        record HasValue(String key, String value) implements Condition {}
    }

    /** An operation on keys. */
    public sealed interface Operation {
        record Read(String key) implements Operation {}

        /** @param leaseId 0 when it is bound to none */
        record Write(String key, String value, long leaseId) implements Operation {}

        /** Deletes every key that begins with {@code prefix}, which is not empty. */
        record DeletePrefix(String prefix) implements Operation {}
    }

    /**
     * The result of a transaction.
     *
     * @param succeeded whether {@link #then} was done
     * @param read for each {@link Operation.Read} that was done, in order; empty for a key that does not exist
     * @param revision of the store, afterwards
     */
    public record Answer(boolean succeeded, List<Optional<Stored>> read, long revision) {
        public Answer {
            read = List.copyOf(read);
        }
    }

    /** The serialized request. */
    public byte[] bytes() {
        return EtcdWire.request(this).toByteArray();
    }
}
