package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.ZonePolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code zone}, and refuses zone settings that the hosts of a cluster cannot satisfy. */
public final class ZoneReader {

    private static final String RULE = "zone is " + InstanceTags.ZONE_RULE;

    private final TypedReader reader;

    public ZoneReader(TypedReader reader) {
        this.reader = reader;
    }

    Optional<String> read(HostVariables host) {
        return host.get("zone")
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(value -> reader.text(value, RULE)
                        .flatMap(text -> InstanceTags.zoneName(text).or(() -> reader.refuse(value, RULE))));
    }

    /** @param primary where the cluster's settings were read */
    public void check(HostVariables primary, ClusterSettings settings, List<InstanceSpec> instances) {
        var policy = ZonePolicy.of(settings);
        if (policy.sync() != CrossZoneSync.OFF) {
            obstacleToSync(settings, instances).ifPresent(rule -> refuse(primary, NamedSetting.CROSS_ZONE_SYNC, rule));
        }
        var promotable = zones(instances.stream().filter(InstanceSpec::mayBePromoted));
        if (policy.preferred().filter(zone -> !promotable.contains(zone)).isPresent()) {
            refuse(
                    primary,
                    NamedSetting.PREFERRED_ZONE,
                    "must be the zone of an instance that can be promoted; " + listed(promotable));
        }
    }

    private static Optional<String> obstacleToSync(ClusterSettings settings, List<InstanceSpec> instances) {
        if (settings.rpoBytes() != 0) {
            return Optional.of("requires quorum mode (pg_rpo: 0)");
        }
        var unplaced = instances.stream()
                .filter(instance -> instance.zone().isEmpty())
                .map(instance -> instance.address().value())
                .toList();
        if (!unplaced.isEmpty()) {
            return Optional.of(
                    "requires a zone on every host of the cluster; it is missing on " + String.join(", ", unplaced));
        }
        var usable =
                zones(instances.stream().filter(instance -> instance.mayBePromoted() && instance.mayBeSynchronous()));
        return usable.size() >= 2
                ? Optional.empty()
                : Optional.of(
                        "requires at least two zones with an instance that can be promoted and is not tagged nosync; "
                                + listed(usable));
    }

    private static List<String> zones(Stream<InstanceSpec> instances) {
        return instances
                .flatMap(instance -> instance.zone().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static String listed(List<String> zones) {
        return zones.isEmpty() ? "no such instance has a zone" : "such instances are in " + String.join(", ", zones);
    }

    private void refuse(HostVariables primary, NamedSetting<?> setting, String rule) {
        reader.findings().error(primary.get(setting.key()).orElseGet(primary::where), setting.key() + " " + rule);
    }
}
