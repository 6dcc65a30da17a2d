package io.matriarch.lease;

import io.matriarch.lease.EtcdTransaction.Stored;
import java.time.Duration;
import java.util.Optional;

/**
 * What one node has seen of the key of the virtual address. Its holder writes it again and again, so that others see by their own clocks
 * since when it has not.
 *
 * @param key absent when nobody has the address
 * @param revision of etcd's store, as of which that is known
 * @param sinceNanos when the key was first seen like that, by this node's monotonic clock
 */
public record AddressSight(Optional<Stored> key, long revision, long sinceNanos) {

    /** Nobody knows when an agent that writes no {@link AddressRecord} lets go: its lease has to end, and the key with it. */
    private static final Duration UNKNOWN = Duration.ofDays(1);

    /** What is known when {@code next} has been seen, too; word from etcd may come late, and in any order. */
    AddressSight and(AddressSight next) {
        if (next.revision < revision) {
            return this;
        }
        return next.keyRevision() == keyRevision() ? new AddressSight(key, next.revision, sinceNanos) : next;
    }

    /** What etcd compares an absent key with, too: 0. */
    long keyRevision() {
        return key.map(Stored::modRevision).orElse(0L);
    }

    /** Empty if there is no key, or it has another format. */
    public Optional<AddressRecord> record() {
        return key.map(Stored::value).flatMap(AddressRecord::parse);
    }

    /** How long the host of {@code instance} has to wait until no other has the address; zero when it may take it. */
    public Duration remaining(String instance, long nowNanos) {
        if (key.isEmpty()) {
            return Duration.ZERO;
        }
        var text = key.get().value();
        var record = record();
        if (record.map(AddressRecord::holder).orElse(text).equals(instance)) {
            return Duration.ZERO;
        }
        var left = record.map(AddressRecord::hold).orElse(UNKNOWN).minusNanos(nowNanos - sinceNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }
}
