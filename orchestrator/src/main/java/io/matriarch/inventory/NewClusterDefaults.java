package io.matriarch.inventory;

import io.matriarch.failover.Timings;
import io.matriarch.inventory.internal.variable.Declarations;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.service.internal.PoolLimits;
import io.matriarch.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides the keys that a new cluster gets and an existing one does not, where the inventory leaves them out, and says what follows from that. */
final class NewClusterDefaults {

    private static final List<Map.Entry<NamedSetting<?>, String>> DEFAULTS = List.of(
            Map.entry(NamedSetting.DISK_FULL_READ_ONLY, "true"),
            Map.entry(NamedSetting.POOLER_LIMITS_POOLS, "true"),
            Map.entry(NamedSetting.REPLICA_MAX_LAG, "30s"));

    /** With fewer, writes in quorum mode wait whenever a member is down. */
    private static final int MEMBERS_FOR_QUORUM = 3;

    private NewClusterDefaults() {}

    /** @param current every cluster that was ever registered, whatever its lifecycle */
    static Inventory decided(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            var existing = Optional.ofNullable(current.get(name)).filter(Declarations::isThere);
            var named = new TreeMap<>(declared.spec().settings().named().orElseGet(TreeMap::new));
            DEFAULTS.forEach(usual -> existing.map(state -> state.settings().declared(usual.getKey()))
                    .orElse(Optional.of(usual.getValue()))
                    .ifPresent(decided -> named.putIfAbsent(usual.getKey().key(), decided)));
            var settings = declared.spec().settings().withNamed(named);
            clusters.put(name, Declarations.with(declared, settings));
            fullDisk(settings)
                    .ifPresent(text -> notices.add(notice(name, NamedSetting.DISK_FULL_READ_ONLY.key(), text)));
            pools(settings).ifPresent(text -> notices.add(notice(name, NamedSetting.POOLER_LIMITS_POOLS.key(), text)));
            reduction(settings)
                    .filter(text -> !existing.flatMap(state -> reduction(state.settings()))
                            .equals(Optional.of(text)))
                    .ifPresent(text -> notices.add(notice(name, NamedSetting.POOLER_LIMITS_POOLS.key(), text)));
            modes(declared)
                    .filter(_ -> existing.isEmpty())
                    .ifPresent(text -> notices.add(notice(name, "pg_rpo", text)));
        });
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }

    private static Optional<String> fullDisk(ClusterSettings settings) {
        return Optional.of(
                        "a full disk stops PostgreSQL; set %s: true to refuse writes before that, or false to silence this notice"
                                .formatted(NamedSetting.DISK_FULL_READ_ONLY.key()))
                .filter(_ -> settings.declared(NamedSetting.DISK_FULL_READ_ONLY).isEmpty());
    }

    private static Optional<String> pools(ClusterSettings settings) {
        return PoolLimits.of(settings)
                .filter(_ -> settings.value(NamedSetting.POOLER_LIMITS_POOLS).orElse(true))
                .flatMap(PoolLimits::excess);
    }

    private static Optional<String> reduction(ClusterSettings settings) {
        return PoolLimits.of(settings).flatMap(PoolLimits::reduction);
    }

    private static Optional<String> modes(DeclaredCluster declared) {
        var settings = declared.spec().settings();
        if (settings.rpoBytes() == 0
                || settings.inside().upstream().isPresent()
                || declared.spec().instances().stream()
                                .filter(InstanceSpec::mayLead)
                                .count()
                        < MEMBERS_FOR_QUORUM
                || declared.variables().values().stream().anyMatch(variables -> variables.containsKey("pg_rpo"))) {
            return Optional.empty();
        }
        var async = Timings.of(settings).lease().ttl();
        var quorum =
                Timings.of(settings.withBounds(settings.rto(), 0)).silence().multipliedBy(2);
        return Optional.of(
                "without pg_rpo it runs in async mode, where the loss of the primary's host stops writes for about %d s and can lose %s of commits. With pg_rpo: 0 each commit waits for a standby, writes stop for about %d s, and no commit is lost"
                        .formatted(
                                async.toSeconds(),
                                Amounts.bytes(settings.rpoBytes()),
                                Math.max(1, quorum.toSeconds())));
    }

    private static InventoryNotice notice(ClusterName cluster, String key, String sentence) {
        return new InventoryNotice(InventoryNotice.Kind.ADJUSTED, cluster + "." + key, 0, cluster + ": " + sentence);
    }
}
