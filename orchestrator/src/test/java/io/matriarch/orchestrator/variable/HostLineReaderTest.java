package io.matriarch.orchestrator.variable;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.sidecar.HostLine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostLineReaderTest {

    @Test
    void namesAreCollectedFromTheWholeInventory() {
        var inventory = accepted("""
                all:
                  children:
                    infra: { hosts: { 10.1.0.9: }, vars: { dns_records: ['${admin_ip} i.pigsty  m.pigsty # portal', '# none'] } }
                    orders: { hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: orders } }
                  vars:
                    admin_ip: 10.1.0.9
                    node_etc_hosts: [10.1.0.2 sss.pigsty, 'fd00::2 sss_6', 10.1.0.2 sss.pigsty]
                """);

        assertThat(cluster(inventory, "orders")
                        .spec()
                        .settings()
                        .sidecars()
                        .names()
                        .orElse(List.of()))
                .extracting(HostLine::toString)
                .containsExactly("10.1.0.2 sss.pigsty", "fd00::2 sss_6", "10.1.0.9 i.pigsty m.pigsty");
        assertNotices(inventory, Kind.ADJUSTED)
                .containsExactly("node_etc_hosts is served through DNS; /etc/hosts is not modified");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.1.0.300 a",
                "0.0.0.0 a",
                "a.example",
                "a 10.1.0.1",
                "10.1.0.1",
                "10.1.0.1 a;b",
                "10.1.0.1 -a",
                "10.1.0.1 a..b",
                "10.1.0.1 10.1.0.2",
                "10.1.0.1 a\\n6.6.6.6 bank.example",
                "${admin_ip} a"
            })
    void whatIsNoNameOrNoAddressIsRefusedWithItsPlaceAndRule(String line) {
        assertError(
                ordersWith("dns_records: [10.1.0.1 good, \"%s\"]".formatted(line)),
                "herd.yml:",
                "all.children.orders.vars.dns_records[1]: '",
                "each item must be an IP address followed by host names");
    }
}
