package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;

/** Reads the zone settings independently of the product's code. */
public final class DeclaredZones {

    private DeclaredZones() {}

    /** The value of {@code pg_cross_zone_sync}. */
    public static String sync(ClusterSettings settings) {
        return settings.named().map(all -> all.get("pg_cross_zone_sync")).orElse("off");
    }

    /** Whether {@code standby} is not to be synchronous while one in another zone is. */
    public static boolean isInPrimaryZone(ClusterState state, InstanceId primary, InstanceId standby) {
        return !sync(state.settings()).equals("off") && zone(state, primary).equals(zone(state, standby));
    }

    private static Optional<String> zone(ClusterState state, InstanceId id) {
        return state.instance(id).flatMap(instance -> instance.spec().tags()).flatMap(InstanceTags::zone);
    }
}
