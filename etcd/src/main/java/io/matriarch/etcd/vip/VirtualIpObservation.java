package io.matriarch.etcd.vip;

import io.matriarch.etcd.client.EtcdTransaction.Stored;
import java.time.Duration;
import java.util.Optional;

/**
 * One node's observation of the key of the virtual IP. The holder keeps rewriting the key, so other nodes can measure
 * on their own clocks for how long it has not.
 *
 * @param key absent if no host has the address
 * @param revision of etcd's store, at which the key was observed
 * @param sinceNanos when this value was first observed, by this node's monotonic clock
 */
public record VirtualIpObservation(Optional<Stored> key, long revision, long sinceNanos) {

    /**
     * The hold time of a value that is no {@link VirtualIpRecord}. It is unknown, so the key's lease has to expire first.
     */
    private static final Duration UNKNOWN = Duration.ofDays(1);

    /** Merges a further observation. Observations may arrive late and in any order. */
    VirtualIpObservation and(VirtualIpObservation next) {
        if (next.revision < revision) {
            return this;
        }
        return next.keyRevision() == keyRevision() ? new VirtualIpObservation(key, next.revision, sinceNanos) : next;
    }

    /** 0 for an absent key, as in etcd's comparisons. */
    long keyRevision() {
        return key.map(Stored::modRevision).orElse(0L);
    }

    /** Empty if there is no key, or it has another format. */
    public Optional<VirtualIpRecord> record() {
        return key.map(Stored::value).flatMap(VirtualIpRecord::parse);
    }

    /** How long the host of {@code instance} has to wait until no other has the address; zero when it may take it. */
    public Duration remaining(String instance, long nowNanos) {
        if (key.isEmpty()) {
            return Duration.ZERO;
        }
        var text = key.get().value();
        var record = record();
        if (record.map(VirtualIpRecord::holder).orElse(text).equals(instance)) {
            return Duration.ZERO;
        }
        var left = record.map(VirtualIpRecord::hold).orElse(UNKNOWN).minusNanos(nowNanos - sinceNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }
}
