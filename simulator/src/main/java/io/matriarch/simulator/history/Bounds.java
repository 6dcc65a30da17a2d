package io.matriarch.simulator.history;

import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;

/**
 * The declared {@code pg_rto} and {@code pg_rpo}. Trials are checked against these, not against the product's reading
 * of them.
 *
 * @param rto {@code pg_rto}, the longest write outage
 * @param rpoBytes {@code pg_rpo}, the most acknowledged WAL that a failover may lose; 0 means quorum mode
 */
public record Bounds(Duration rto, long rpoBytes) {

    /** 30 s and 1 MiB. */
    public static final Bounds DEFAULT = new Bounds(Duration.ofSeconds(30), 1_048_576);

    public static Bounds of(ClusterSettings settings) {
        return new Bounds(settings.rto(), settings.rpoBytes());
    }

    /** Whether no write may be acknowledged without standbys. */
    public boolean isQuorum() {
        return rpoBytes == 0;
    }

    /** These with the other durability mode. */
    public Bounds withOtherDurability() {
        return new Bounds(rto, isQuorum() ? DEFAULT.rpoBytes : 0);
    }
}
