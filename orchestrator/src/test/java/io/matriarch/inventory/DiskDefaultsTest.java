package io.matriarch.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskDefaultsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");

    private static Inventory decided(Map<ClusterName, ClusterState> current, String... variables) {
        return DiskDefaults.decided(Inventories.accepted(Inventories.ordersWith(variables)), current);
    }

    private static ClusterSettings settings(Inventory inventory) {
        return Inventories.cluster(inventory, "orders").spec().settings();
    }

    private static Map<ClusterName, ClusterState> built(ClusterSettings settings) {
        return Map.of(
                ORDERS, ClusterState.unknown(ORDERS).evolve(new ClusterRegistered(ORDERS, settings, Instant.EPOCH)));
    }

    @Test
    void aNewClusterRefusesWritesUntilTheKeySaysOtherwise() {
        var first = settings(decided(Map.of()));

        assertThat(first.value(NamedSetting.DISK_FULL_READ_ONLY)).contains(true);
        assertThat(settings(decided(built(first)))).isEqualTo(first);
        assertThat(settings(decided(built(first), "pg_disk_full_read_only: false"))
                        .value(NamedSetting.DISK_FULL_READ_ONLY))
                .contains(false);
    }

    @Test
    void anExistingClusterStaysAsItIsAndGetsTheOffer() {
        var existing = Inventories.orders().spec().settings();

        assertThat(settings(decided(built(existing)))).isEqualTo(existing);
        assertThat(decided(built(existing)).notices())
                .anyMatch(notice -> notice.sentence().contains("pg_disk_full_read_only: true"));
        assertThat(decided(built(existing), "pg_disk_full_read_only: false").notices())
                .noneMatch(notice -> notice.sentence().contains("disk"));
    }
}
