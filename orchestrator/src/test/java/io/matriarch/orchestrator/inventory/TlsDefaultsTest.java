package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceOverrides;
import io.matriarch.protocol.spec.ParameterChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsDefaultsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");
    private static final ClusterSettings OF_THE_LAST_RELEASE =
            Inventories.orders().spec().settings();

    private static Inventory decided(Map<ClusterName, ClusterState> current, String... variables) {
        return TlsDefaults.decided(accepted(ordersWith(variables)), current);
    }

    private static ClusterSettings settings(Inventory inventory) {
        return Inventories.cluster(inventory, "orders").spec().settings();
    }

    private static Map<ClusterName, ClusterState> built(ClusterSettings settings) {
        return Map.of(
                ORDERS, ClusterState.unknown(ORDERS).evolve(new ClusterRegistered(ORDERS, settings, Instant.EPOCH)));
    }

    @Test
    void aNewClusterHasTlsAndKeepsIt() {
        var first = settings(decided(Map.of()));

        assertThat(first.usesTls()).isTrue();
        assertThat(settings(decided(built(first)))).isEqualTo(first);
        assertThat(settings(decided(built(first), "pg_tls: yes"))).isEqualTo(first);
    }

    @Test
    void anExistingClusterStaysAsItIs() {
        var current = built(OF_THE_LAST_RELEASE);

        assertThat(settings(decided(current))).isEqualTo(OF_THE_LAST_RELEASE);
        assertThat(settings(decided(current, "patroni_ssl_enabled: false", "pgbouncer_sslmode: disable")))
                .isEqualTo(OF_THE_LAST_RELEASE);
    }

    @Test
    void theKeyChangesItOverWithoutARestartAndBack() {
        var on = settings(decided(built(OF_THE_LAST_RELEASE), "pg_tls: true"));

        assertThat(SettingDifference.list(SettingDifference.between(OF_THE_LAST_RELEASE, on)))
                .contains("pg_tls (false to true)");
        assertThat(ParameterChange.of(OF_THE_LAST_RELEASE, on).names()).containsExactly("ssl");
        assertThat(ParameterChange.of(OF_THE_LAST_RELEASE, on).readAtStart()).isEmpty();
        assertThat(settings(decided(built(on), "pg_tls: false"))).isEqualTo(OF_THE_LAST_RELEASE);
    }

    @Test
    void theUsersOwnSettingsTakePrecedenceAndAreNamed() {
        assertThat(settings(decided(Map.of(), "pg_parameters: { ssl: off }")).usesTls())
                .isFalse();

        var own = decided(Map.of(), "pg_parameters: { ssl_cert_file: /etc/db.crt }", "pgbouncer_sslmode: disable");

        assertThat(settings(own).sidecars().pooler().flatMap(PoolerSpec::encryption))
                .contains(PoolerSpec.Encryption.DISABLED);
        assertNotices(own, Kind.ADJUSTED)
                .anyMatch(notice -> notice.contains("encrypted but not verified"))
                .anyMatch(notice -> notice.contains("PgBouncer offers no TLS"));
    }

    @Test
    void aHostWithSettingsOfItsOwnFollowsItsCluster() {
        var host =
                Inventories.orders("ansible_port: 2222", "pg_tls: false").spec().settings();
        var own = InstanceOverrides.of(host, OF_THE_LAST_RELEASE);

        assertThat(own.over(settings(decided(Map.of()))).usesTls()).isTrue();
    }

    @Test
    void invalidValuesAreRefused() {
        assertError(ordersWith("pg_tls: maybe"), "pg_tls is true or false");
        assertError(ordersWith("pg_tls_names: 'db.example.com, no name'"), "pg_tls_names is host names");
        assertError(ordersWith("pg_upstream_sslmode: verify"), "disable, prefer, require, verify-ca or verify-full");
    }
}
