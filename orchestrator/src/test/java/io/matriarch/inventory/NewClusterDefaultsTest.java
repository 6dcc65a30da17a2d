package io.matriarch.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NewClusterDefaultsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");

    private static Inventory decided(Map<ClusterName, ClusterState> current, String... variables) {
        return NewClusterDefaults.decided(Inventories.accepted(Inventories.ordersWith(variables)), current);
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
    void onlyANewClusterLimitsItsPoolsAndTheLagOfItsReaders() {
        var existing = Inventories.orders().spec().settings();

        assertThat(settings(decided(Map.of())).named().orElseThrow())
                .containsEntry("pgbouncer_limit_pools", "true")
                .containsEntry("pg_replica_max_lag", "30s");
        assertThat(settings(decided(built(existing))).declared(NamedSetting.REPLICA_MAX_LAG))
                .isEmpty();
        assertThat(settings(decided(Map.of(), "pg_replica_max_lag: off")).value(NamedSetting.REPLICA_MAX_LAG))
                .contains(Duration.ZERO);
    }

    @Test
    void aNewClusterOfThreeWithoutPgRpoIsToldOfBothModes() {
        var text = """
                all:
                  children:
                    orders:
                      hosts:
                        10.0.0.1: { pg_seq: 1, pg_role: primary }
                        10.0.0.2: { pg_seq: 2, pg_role: replica }
                        10.0.0.3: { pg_seq: 3, pg_role: replica }
                      vars:
                        pg_cluster: orders
                """;
        var silent = Inventories.accepted(text);

        assertThat(NewClusterDefaults.decided(silent, Map.of()).notices())
                .singleElement()
                .extracting(InventoryNotice::sentence)
                .asString()
                .contains("about 10 s", "1.0 MB", "pg_rpo: 0", "about 2 s");
        assertThat(NewClusterDefaults.decided(silent, built(settings(silent))).notices())
                .noneMatch(notice -> notice.path().endsWith("pg_rpo"));
        assertThat(NewClusterDefaults.decided(Inventories.accepted(text + "        pg_rpo: 1048576\n"), Map.of())
                        .notices())
                .isEmpty();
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
