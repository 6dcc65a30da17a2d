package io.matriarch.orchestrator.variable;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertErrors;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InventoryIdentityTest {

    @Test
    void readsAClusterWithItsInstances() {
        var inventory = accepted(ordersWith());

        assertThat(inventory.clusters()).containsOnlyKeys(new ClusterName("orders"));
        assertThat(cluster(inventory, "orders").spec().instances())
                .containsExactly(
                        instance("orders-1", "10.1.0.1", DeclaredRole.PRIMARY),
                        instance("orders-2", "10.1.0.2", DeclaredRole.REPLICA),
                        instance("orders-3", "10.1.0.3", DeclaredRole.OFFLINE));
    }

    @Test
    void letsAHostBeInEtcdAndInOneCluster() {
        var inventory = accepted("""
                all:
                  children:
                    infra: { hosts: { 10.1.0.1: { infra_seq: 1 } } }
                    etcd:
                      hosts: { 10.1.0.1: { etcd_seq: 1 }, 10.1.0.9: { etcd_seq: 2, etcd_port: 2479 } }
                      vars: { etcd_cluster: etcd }
                    anything:
                      hosts: { 10.1.0.1: { pg_seq: 0, pg_role: primary } }
                      vars: { pg_cluster: ledger }
                """);

        assertThat(inventory.etcdEndpoints()).containsExactly("http://10.1.0.1:2379", "http://10.1.0.9:2479");
        assertThat(cluster(inventory, "ledger").spec().instances())
                .containsExactly(instance("ledger-0", "10.1.0.1", DeclaredRole.PRIMARY));
    }

    @Test
    void findsSeveralClustersInOneGroup() {
        var inventory = accepted("""
                all:
                  children:
                    shards:
                      hosts:
                        10.1.0.1: { pg_cluster: shard-a, pg_seq: 1, pg_role: replica }
                        10.1.0.2: { pg_cluster: shard-a, pg_seq: 2, pg_role: primary }
                        10.1.0.3: { pg_cluster: shard-b, pg_seq: 1, pg_role: primary }
                """);

        assertThat(inventory.clusters()).containsOnlyKeys(new ClusterName("shard-a"), new ClusterName("shard-b"));
        assertThat(cluster(inventory, "shard-a").spec().declaredPrimary().id())
                .isEqualTo(InstanceId.parse("shard-a-2"));
    }

    @Test
    void readsGroupsInGroupsAndGroupsBesideAll() {
        var inventory = accepted("""
                all: { children: { databases: { children: { orders: {} } } } }
                orders:
                  hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary } }
                  vars: { pg_cluster: orders }
                """);

        assertThat(inventory.clusters()).containsOnlyKeys(new ClusterName("orders"));
    }

    @Test
    void prefersWhatStandsBesideTheHostOverItsGroupsAndInnerGroupsOverOuter() {
        var inventory = accepted("""
                all:
                  vars: { pg_port: 6001, pg_rto: 60, pg_rpo: 7 }
                  children:
                    databases:
                      vars: { pg_port: 6002, pg_rto: 45 }
                      children:
                        orders:
                          vars: { pg_cluster: orders, pg_port: 6003 }
                          hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary, pg_port: 6004 } }
                """);

        var settings = cluster(inventory, "orders").spec().settings();
        assertThat(settings.port()).isEqualTo(6004);
        assertThat(settings.rto()).hasSeconds(45);
        assertThat(settings.rpoBytes()).isEqualTo(7);
    }

    @Test
    void refusesAVirtualAddressThatSomebodyElseHas() {
        var herd = """
                all:
                  vars: { pg_vip_enabled: true }
                  children:
                    orders:
                      hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary }, 10.1.0.3: { pg_seq: 2, pg_role: replica } }
                      vars: { pg_cluster: orders, pg_vip_address: 10.1.0.9/24 }
                    ledger:
                      hosts: { 10.1.0.2: { pg_seq: 1, pg_role: primary } }
                      vars: { pg_cluster: ledger, pg_vip_address: 10.1.0.8/24 }
                """;
        assertThat(accepted(herd).clusters()).hasSize(2);
        assertError(
                herd.replace("10.1.0.8", "10.1.0.9"),
                "herd.yml:9: all.children.ledger.vars.pg_vip_address",
                "orders and ledger both use 10.1.0.9");
        assertError(herd.replace("10.1.0.8", "10.1.0.3"), "10.1.0.3 is a host in this inventory");
    }

    @Test
    void refusesANodeInTwoClusters() {
        assertError(
                """
                all:
                  children:
                    orders: { hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: orders } }
                    ledger: { hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: ledger } }
                """,
                "herd.yml:3: all.children.orders.hosts.10.1.0.1: '10.1.0.1'",
                "a host must belong to only one PostgreSQL cluster, but this one is in orders and ledger");
    }

    @Test
    void refusesANodeThatIsTwoInstancesOfOneCluster() {
        assertError(
                """
                all:
                  children:
                    a: { hosts: { 10.1.0.1: { pg_cluster: orders, pg_seq: 1, pg_role: primary } } }
                    b: { hosts: { 10.1.0.1: { pg_cluster: orders, pg_seq: 2 } } }
                """,
                "all.children.b.hosts.10.1.0.1.pg_seq: '2'",
                "a host runs only one instance; pg_seq has a different value at all.children.a.hosts.10.1.0.1.pg_seq");
    }

    @Test
    void refusesANodeUnderTwoSpellings() {
        assertErrors("""
                        all:
                          children:
                            orders:
                              hosts:
                                "fd00::1": { pg_seq: 1, pg_role: primary }
                                "fd00:0:0:0:0:0:0:1": { pg_seq: 2, pg_role: replica }
                              vars: { pg_cluster: orders }
                        """).singleElement().asString().contains("duplicate host");
    }

    @Test
    void refusesASequenceNumberThatIsTaken() {
        assertError(
                ordersWith().replace("pg_seq: 2", "pg_seq: 1"),
                "herd.yml:6: all.children.orders.hosts.10.1.0.2.pg_seq: '1'",
                "1 in orders is already used by 10.1.0.1");
    }

    @Test
    void refusesAClusterWithoutPrimary() {
        assertError(ordersWith().replace("primary", "replica"), "orders has none");
    }

    @Test
    void refusesASecondPrimary() {
        assertError(
                ordersWith().replace("replica", "primary"),
                "all.children.orders.hosts.10.1.0.2.pg_role: 'primary'",
                "orders already has 10.1.0.1");
    }

    @Test
    void namesEveryPartOfAnIdentityThatIsMissing() {
        assertErrors("all: { hosts: { 10.1.0.1: { pg_cluster: orders }, 10.1.0.2: { pg_seq: 1 } } }")
                .hasSize(4)
                .anyMatch(sentence -> sentence.contains("10.1.0.1.pg_seq: pg_seq is required"))
                .anyMatch(sentence -> sentence.contains("10.1.0.1.pg_role: pg_role is required"))
                .anyMatch(sentence -> sentence.contains("10.1.0.2.pg_cluster: pg_cluster is required"))
                .anyMatch(sentence -> sentence.contains("10.1.0.2.pg_role: pg_role is required"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders.eu", "-orders", "orders_1", "''", "[orders]", "yes", "null", "\"{{ name }}\""})
    void refusesABadClusterName(String name) {
        assertErrors(ordersWith().replace("pg_cluster: orders", "pg_cluster: " + name))
                .isNotEmpty();
    }

    @Test
    void findsWhatElseIsWrongWithHostsOfABadClusterName() {
        assertErrors(ordersWith("pg_replication_password: [x]")
                        .replace("pg_cluster: orders", "pg_cluster: orders.eu")
                        .replace("pg_seq: 3, pg_role: offline", "pg_seq: 2, pg_role: offline, pg_weight: heavy"))
                .hasSize(4)
                .anyMatch(sentence -> sentence.contains("orders.eu"))
                .anyMatch(sentence -> sentence.contains("pg_seq must be unique in its cluster"))
                .anyMatch(sentence -> sentence.contains("pg_weight must be an integer"))
                .anyMatch(sentence -> sentence.contains("pg_replication_password"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1.5", "one", "true", "null", "[1]", "'01'", "10000000000"})
    void refusesABadSequenceNumber(String seq) {
        assertErrors(ordersWith().replace("pg_seq: 2", "pg_seq: " + seq))
                .singleElement()
                .asString()
                .contains("10.1.0.2.pg_seq", "pg_seq must be a non-negative integer");
    }

    @Test
    void takesTheTextOfANumberForOneAndSaysSo() {
        var inventory = accepted(ordersWith().replace("pg_seq: 2", "pg_seq: '2'"));

        assertNotices(inventory, InventoryNotice.Kind.ADJUSTED)
                .containsExactly("the string '2' is treated as a number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "Primary", "standby", "1", "off", "[replica]"})
    void refusesABadRole(String role) {
        assertErrors(ordersWith().replace("pg_role: replica", "pg_role: " + role))
                .anyMatch(sentence -> sentence.contains("10.1.0.2.pg_role"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db1.example.org",
                "10.1.0.256",
                "10.1.0",
                "10.1.0.2/24",
                "'10.1.0.2:2222'",
                "'10.1.0.[2:4]'",
                "0.0.0.0",
                "224.0.0.1",
                "255.255.255.255",
                "'::'",
                "'ff02::1'"
            })
    void refusesAHostThatIsNoAddress(String host) {
        assertErrors(ordersWith().replace("10.1.0.2:", host + ":"))
                .singleElement()
                .asString()
                .contains("a PostgreSQL host must be an IP address");
    }

    @Test
    void letsHostsWithoutPostgresBeNamedAsTheyLike() {
        var inventory = accepted("all: { children: { web: { hosts: { www.example.org: {} } } } }");

        assertThat(inventory.clusters()).isEmpty();
    }

    private static InstanceSpec instance(String id, String address, DeclaredRole role) {
        return new InstanceSpec(InstanceId.parse(id), new NodeAddress(address), role);
    }
}
