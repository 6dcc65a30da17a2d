package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.sidecar.PoolerSpec.Encryption;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides {@code pg_tls} where the inventory does not set it: a new cluster gets TLS, and an existing one stays as it is. Only "true" is
 * stored, so an inventory that spells out what a cluster already has changes nothing.
 */
public final class TlsDefaults {

    private static final String POOLER = "pgbouncer_sslmode";

    private TlsDefaults() {}

    /** @param current every cluster that was ever registered, whatever its lifecycle */
    public static Inventory decided(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            var present = Optional.ofNullable(current.get(name)).filter(Declarations::exists);
            var settings = declared.spec().settings();
            var tls = settings.value(NamedSetting.TLS)
                    .or(() -> present.map(state -> state.settings().usesTls()))
                    .orElseGet(() -> !isSslOff(settings));
            var decided = with(with(settings, NamedSetting.TLS, tls), NamedSetting.REST_TLS, settings.usesHttps());
            var next = Declarations.with(declared, tls && isPoolerPlain(declared) ? withPlainPooler(decided) : decided);
            clusters.put(name, next);
            if (tls) {
                notices.addAll(exceptions(next));
            }
        });
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }

    private static ClusterSettings with(ClusterSettings settings, NamedSetting<Boolean> flag, boolean value) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.compute(flag.key(), (_, _) -> value ? "true" : null);
        return settings.withNamed(named);
    }

    private static boolean isSslOff(ClusterSettings settings) {
        return List.of("off", "false", "no", "0")
                .contains(settings.parameters().getOrDefault("ssl", "").toLowerCase(Locale.ROOT));
    }

    /** A pooler's specification does not tell a declared "disable" from the default. */
    private static boolean isPoolerPlain(DeclaredCluster declared) {
        var variables =
                declared.variables().get(declared.spec().declaredPrimary().id());
        return variables != null
                && variables.get(POOLER) instanceof YamlNode.Scalar scalar
                && scalar.text().equals("disable");
    }

    private static ClusterSettings withPlainPooler(ClusterSettings settings) {
        var sidecars = settings.sidecars();
        return settings.withPeriphery(sidecars.withPooler(
                sidecars.pooler().map(pooler -> pooler.withEncryption(Optional.of(Encryption.DISABLED)))));
    }

    /** The user's own settings that leave a connection unencrypted or unverified. */
    private static List<InventoryNotice> exceptions(DeclaredCluster cluster) {
        var spec = cluster.spec();
        var all = spec.instances().stream()
                .map(instance -> instance.settingsIn(spec.settings()))
                .toList();
        return Stream.of(
                        notice(
                                all.stream().anyMatch(TlsDefaults::isSslOff),
                                spec.name(),
                                "pg_parameters",
                                "ssl is off, so replication from that server is not encrypted"),
                        notice(
                                all.stream().anyMatch(one -> one.parameters().containsKey("ssl_cert_file")),
                                spec.name(),
                                "pg_parameters",
                                "ssl_cert_file replaces the issued certificate, so replication from that server is encrypted but not verified"),
                        notice(
                                spec.settings().sidecars().pooler().isPresent() && isPoolerPlain(cluster),
                                spec.name(),
                                POOLER,
                                "PgBouncer offers no TLS; remove %s: disable to use TLS through the pooled services"
                                        .formatted(POOLER)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<InventoryNotice> notice(boolean holds, ClusterName cluster, String key, String sentence) {
        return Optional.of(new InventoryNotice(Kind.ADJUSTED, cluster + "." + key, 0, cluster + ": " + sentence))
                .filter(_ -> holds);
    }
}
