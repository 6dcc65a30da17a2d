package io.matriarch.inventory;

import io.matriarch.inventory.internal.variable.Declarations;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides {@code pg_disk_full_read_only} where the inventory does not set it: a new cluster gets it, and an existing one stays as it is. */
final class DiskDefaults {

    private static final NamedSetting<Boolean> SETTING = NamedSetting.DISK_FULL_READ_ONLY;

    private DiskDefaults() {}

    /** @param current every cluster that was ever registered, whatever its lifecycle */
    static Inventory decided(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            var settings = declared.spec().settings();
            var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
            Optional.ofNullable(current.get(name))
                    .filter(Declarations::isThere)
                    .map(state -> state.settings().declared(SETTING))
                    .orElse(Optional.of("true"))
                    .ifPresent(value -> named.putIfAbsent(SETTING.key(), value));
            clusters.put(name, Declarations.with(declared, settings.withNamed(named)));
            if (!named.containsKey(SETTING.key())) {
                notices.add(new InventoryNotice(
                        InventoryNotice.Kind.ADJUSTED,
                        name + "." + SETTING.key(),
                        0,
                        "%s: a full disk stops PostgreSQL; set %s: true to refuse writes before that, or false to silence this notice"
                                .formatted(name, SETTING.key())));
            }
        });
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }
}
