package io.matriarch.orchestrator.explain;

import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.state.Zones;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The zones and zone settings that a what-if replaces.
 *
 * @param preferred the new {@code pg_preferred_zone}; the empty string for none
 */
record ZoneOverrides(Optional<CrossZoneSync> sync, Optional<String> preferred, SortedMap<InstanceId, String> moved) {

    static final ZoneOverrides NONE = new ZoneOverrides(Optional.empty(), Optional.empty(), new TreeMap<>());

    /**
     * These with one more assignment; empty if {@code key} is not about zones.
     *
     * @throws IllegalArgumentException with the rule that {@code value} breaks
     */
    Optional<ZoneOverrides> with(ClusterName cluster, String key, String value) {
        if (key.equals(NamedSetting.CROSS_ZONE_SYNC.key())) {
            var mode = CrossZoneSync.of(value)
                    .orElseThrow(() -> new IllegalArgumentException(key + " must be " + CrossZoneSync.RULE));
            return Optional.of(new ZoneOverrides(Optional.of(mode), preferred, moved));
        }
        if (key.equals(NamedSetting.PREFERRED_ZONE.key())) {
            return Optional.of(new ZoneOverrides(sync, Optional.of(value.isEmpty() ? "" : zone(key, value)), moved));
        }
        if (key.matches(Pattern.quote(cluster.value()) + "-[0-9]{1,4}\\.zone")) {
            var more = new TreeMap<>(moved);
            more.put(InstanceId.parse(key.substring(0, key.indexOf('.'))), zone("zone", value));
            return Optional.of(new ZoneOverrides(sync, preferred, more));
        }
        return Optional.empty();
    }

    private static String zone(String key, String value) {
        return InstanceTags.zoneName(value)
                .orElseThrow(() -> new IllegalArgumentException(key + " must be " + InstanceTags.ZONE_RULE));
    }

    /** Why {@code inputs} cannot tell what would have happened; empty if they can. */
    Optional<String> obstacle(DecisionInputs inputs) {
        var before = RecordedInputs.state(inputs);
        var stranger = moved.keySet().stream()
                .filter(id -> before.instance(id).isEmpty())
                .findFirst();
        if (stranger.isPresent()) {
            return Optional.of("%s did not belong to the cluster".formatted(stranger.get()));
        }
        var zones = Zones.of(before);
        var was = zones.policy().sync();
        var movesAny = moved.entrySet().stream()
                .anyMatch(move -> !zones.zoneOf(move.getKey()).equals(Optional.of(move.getValue())));
        return before.isQuorum() && (sync.orElse(was) != was || (movesAny && was != CrossZoneSync.OFF))
                ? Optional.of(
                        "with pg_cross_zone_sync or its zones changed, other standbys would have acknowledged the commits")
                : Optional.empty();
    }

    ZonePolicy on(ZonePolicy policy) {
        return new ZonePolicy(
                sync.orElse(policy.sync()), preferred.or(policy::preferred).filter(zone -> !zone.isEmpty()));
    }

    InstanceSpec on(InstanceSpec spec) {
        return Optional.ofNullable(moved.get(spec.id())).map(spec::inZone).orElse(spec);
    }
}
