package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings of a cluster that refer to zones.
 *
 * @param preferred the zone whose standbys are promoted first ({@code pg_preferred_zone})
 */
public record ZonePolicy(
        CrossZoneSync sync,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> preferred) {

    /** Zones have no effect. */
    public static final ZonePolicy NONE = new ZonePolicy(CrossZoneSync.OFF, Optional.empty());

    public static ZonePolicy of(ClusterSettings settings) {
        return settings.named().isEmpty()
                ? NONE
                : new ZonePolicy(
                        settings.value(NamedSetting.CROSS_ZONE_SYNC).orElse(CrossZoneSync.OFF),
                        settings.value(NamedSetting.PREFERRED_ZONE));
    }

    /** {@code settings} with this policy. */
    public ClusterSettings declaredIn(ClusterSettings settings) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.remove(NamedSetting.CROSS_ZONE_SYNC.key());
        named.remove(NamedSetting.PREFERRED_ZONE.key());
        if (sync != CrossZoneSync.OFF) {
            named.put(NamedSetting.CROSS_ZONE_SYNC.key(), sync.word());
        }
        preferred.ifPresent(zone -> named.put(NamedSetting.PREFERRED_ZONE.key(), zone));
        return settings.withNamed(named);
    }
}
