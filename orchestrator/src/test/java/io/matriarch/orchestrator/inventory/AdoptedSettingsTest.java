package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertErrors;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.net.InetAddress;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptedSettingsTest {

    @Test
    void twoMembersCannotShareAName() {
        assertErrors(ordersWith("patroni_name: db")).anyMatch(error -> error.contains("db of orders-2 is already"));
        assertError(withNames("orders-2"), "orders-2 of orders-1 is already");
    }

    @Test
    void aRunningClusterKeepsItsNamesAndItsEtcd() {
        var spec = Inventories.cluster(accepted(withNames("db1")), "orders").spec();
        var state = ClusterState.unknown(spec.name())
                .evolve(new ClusterRegistered(spec.name(), spec.settings(), Instant.EPOCH))
                .evolve(new InstanceAdded(spec.declaredPrimary(), Instant.EPOCH));

        assertThat(AdoptedSettings.contradictions(spec, state)).isEmpty();
        assertThat(AdoptedSettings.contradictions(
                        orders("pg_etcd_external: true").spec(), state))
                .containsExactly(
                        "pg_etcd_external requires the group etcd",
                        "pg_etcd_external cannot be changed on an existing cluster; it is not set",
                        "patroni_name cannot be changed on an existing instance; that of orders-1 is db1");
    }

    @Test
    void credentialsCountOnlyForAnExternalEtcd() {
        assertThat(orders("pg_etcd_external: true", "pg_etcd_password: x").etcdSecrets())
                .containsOnlyKeys("pg_etcd_password");
        assertThat(orders("pg_etcd_password: '{{ of_ansible }}'").etcdSecrets()).isEmpty();
        assertNotices(accepted(ordersWith("pg_etcd_username: u", "pg_etcd_password: x")), InventoryNotice.Kind.ADJUSTED)
                .hasSize(2)
                .allMatch(notice -> notice.contains("has no effect without pg_etcd_external"));
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.1,true",
        "10.1.0.2,false",
        "192.168.1.255,true",
        "192.168.2.0,false",
        "fd00::9,true",
        "::10.1.0.1,false"
    })
    void theAllowlistHasAddressesAndNetworks(String client, boolean allowed) {
        var list = NamedSetting.REST_ALLOWLIST
                .parser()
                .apply("10.1.0.1, 192.168.0.0/23,fd00::/64")
                .orElseThrow();

        assertThat(list.contains(InetAddress.ofLiteral(client).getAddress())).isEqualTo(allowed);
        assertThat(NamedSetting.REST_ALLOWLIST.parser().apply(client + "/129")).isEmpty();
    }

    private static String withNames(String first) {
        return ordersWith().replace("pg_seq: 1,", "pg_seq: 1, patroni_name: " + first + ",");
    }

    @Test
    void anExternalEtcdGetsNoLoginFromPrepare() {
        assertNotices(
                        accepted(ordersWith("pg_etcd_external: true", "pg_etcd_login: true")),
                        InventoryNotice.Kind.ADJUSTED)
                .anyMatch(notice -> notice.contains("pg_etcd_login has no effect"));
    }
}
