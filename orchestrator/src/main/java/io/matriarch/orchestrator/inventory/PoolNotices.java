package io.matriarch.orchestrator.inventory;

import io.matriarch.core.service.PoolLimits;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;

/** Says where PgBouncer's pools exceed {@code max_connections} despite their limits, or become smaller because of them. */
final class PoolNotices {

    private PoolNotices() {}

    /** @param current every cluster that was ever registered, whatever its lifecycle */
    static Inventory added(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            var existing = Optional.ofNullable(current.get(name)).filter(Declarations::exists);
            var settings = declared.spec().settings();
            PoolLimits.of(settings)
                    .filter(PoolLimits::isInForce)
                    .flatMap(PoolLimits::excess)
                    .ifPresent(text -> notices.add(notice(name, text)));
            reduction(settings)
                    .filter(text -> !existing.flatMap(state -> reduction(state.settings()))
                            .equals(Optional.of(text)))
                    .ifPresent(text -> notices.add(notice(name, text)));
        });
        return new Inventory(inventory.file(), inventory.clusters(), inventory.etcdEndpoints(), notices);
    }

    private static Optional<String> reduction(ClusterSettings settings) {
        return PoolLimits.of(settings).flatMap(PoolLimits::reduction);
    }

    private static InventoryNotice notice(ClusterName cluster, String sentence) {
        return new InventoryNotice(
                InventoryNotice.Kind.ADJUSTED,
                cluster + "." + NamedSetting.POOLER_LIMITS_POOLS.key(),
                0,
                cluster + ": " + sentence);
    }
}
