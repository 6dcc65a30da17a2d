package io.matriarch.inventory;

import io.matriarch.inventory.internal.variable.Findings;
import io.matriarch.inventory.internal.variable.HostVariables;
import io.matriarch.inventory.internal.variable.InventoryKey;
import io.matriarch.inventory.internal.variable.InventoryKeys;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.OwnSettings;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What stands beside a host and is that instance's alone: parameters of PostgreSQL and rules of access. As everywhere in an inventory a
 * host's value takes the place of its group's, and is not added to it.
 */
final class OwnSettingsReader {

    /** Of which an instance may have its own. */
    private static final List<String> KEYS = InventoryKeys.names(InventoryKey.Scope.CLUSTER_OR_HOST);

    private final SettingsReader settings;
    private final Findings findings;

    OwnSettingsReader(SettingsReader settings, Findings findings) {
        this.settings = settings;
        this.findings = findings;
    }

    /**
     * The settings of a whole cluster: those of its declared primary, without what is that one's alone. Of what all have to share there is
     * no other than the primary's.
     */
    ClusterSettings ofCluster(HostVariables primary) {
        var shared = settings.read(primary.asInherited(KEYS)).settings();
        var parameters = new TreeMap<>(shared.parameters());
        settings.read(primary).settings().parameters().forEach((name, value) -> {
            if (OwnSettings.SHARED.contains(name)) {
                parameters.put(name, value);
            }
        });
        return shared.withParameters(parameters);
    }

    /** What {@code member} has in place of what is in {@code cluster}; empty where it has nothing. */
    Optional<OwnSettings> of(HostVariables member, ClusterSettings cluster) {
        var declared = settings.read(member).settings();
        declared.parameters().forEach((name, value) -> {
            var counts = cluster.parameters().getOrDefault(name, "the default");
            if (OwnSettings.SHARED.contains(name) && !value.equals(counts)) {
                findings.adjusted(
                        member.get("pg_parameters")
                                .or(() -> member.get("pg_max_conn"))
                                .orElseGet(member::where),
                        "%s is kept at the cluster's value %s on %s instead of %s: a standby cannot start with a lower value than its primary"
                                .formatted(name, counts, member.host(), value));
            }
        });
        return Optional.of(OwnSettings.of(declared, cluster)).filter(own -> !own.equals(OwnSettings.NONE));
    }
}
