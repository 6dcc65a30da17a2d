package io.matriarch.simulator.fault;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.value.Require;
import java.util.Optional;

/**
 * How the instances of a trial are spread over zones: in turn, so that five in three zones are in a, b, c, a and b.
 *
 * @param count of zones; 0 if no host has one
 * @param sync the cluster's {@code pg_cross_zone_sync}
 */
public record ZoneLayout(int count, CrossZoneSync sync) {

    public static final ZoneLayout NONE = new ZoneLayout(0, CrossZoneSync.OFF);
    static final int LEAST = 2;

    public ZoneLayout {
        Require.that(
                count == 0 ? sync == CrossZoneSync.OFF : count >= LEAST && count <= FaultPlan.MOST_NODES,
                "zones %s must be from %s to %s",
                count,
                LEAST,
                FaultPlan.MOST_NODES);
    }

    /** {@code instance} in its zone. */
    public InstanceSpec place(InstanceSpec instance) {
        return count == 0
                ? instance
                : instance.inZone(Character.toString('a' + (instance.id().seq() - 1) % count));
    }

    /** {@code settings} with {@link #sync}. */
    public ClusterSettings declaredIn(ClusterSettings settings) {
        return new ZonePolicy(sync, Optional.empty()).declaredIn(settings);
    }
}
