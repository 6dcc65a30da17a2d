package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.InventoryKey;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceOverrides;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the PostgreSQL parameters and access rules of a single instance. As everywhere in an inventory, a host's value
 * replaces its group's and is not merged with it.
 */
public final class InstanceSettingsReader {

    /** The keys that an instance may override. */
    private static final List<String> KEYS = InventoryKeys.names(InventoryKey.Scope.CLUSTER_OR_HOST);

    private final SettingsReader settings;
    private final Findings findings;

    public InstanceSettingsReader(SettingsReader settings, Findings findings) {
        this.settings = settings;
        this.findings = findings;
    }

    /**
     * The cluster's settings: those of its declared primary without that host's overrides. Parameters that must be
     * equal on all members are taken from the primary.
     */
    public ClusterSettings ofCluster(HostVariables primary) {
        var shared = settings.read(primary.asInherited(KEYS)).settings();
        var parameters = new TreeMap<>(shared.parameters());
        settings.read(primary).settings().parameters().forEach((name, value) -> {
            if (InstanceOverrides.SHARED.contains(name)) {
                parameters.put(name, value);
            }
        });
        return shared.withParameters(parameters);
    }

    /** The settings in which {@code member} differs from {@code cluster}; empty if there are none. */
    public Optional<InstanceOverrides> of(HostVariables member, ClusterSettings cluster) {
        var declared = settings.read(member).settings();
        declared.parameters().forEach((name, value) -> {
            var counts = cluster.parameters().getOrDefault(name, "the default");
            if (InstanceOverrides.SHARED.contains(name) && !value.equals(counts)) {
                findings.adjusted(
                        member.get("pg_parameters")
                                .or(() -> member.get("pg_max_conn"))
                                .orElseGet(member::where),
                        "%s is kept at the cluster's value %s on %s instead of %s: a standby cannot start with a lower value than its primary"
                                .formatted(name, counts, member.host(), value));
            }
        });
        return Optional.of(InstanceOverrides.of(declared, cluster)).filter(own -> !own.equals(InstanceOverrides.NONE));
    }
}
