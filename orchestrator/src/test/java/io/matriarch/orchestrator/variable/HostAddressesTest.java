package io.matriarch.orchestrator.variable;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.ApplyPlanTest;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HostAddressesTest {

    private static final ClusterName PG = new ClusterName("pg");
    private static final String TEXT = """
all:
  children:
    etcd: { hosts: { etcd.test: {} } }
    infra: { hosts: { mon.test: {} } }
    pg:
      hosts:
        db1.test: { pg_seq: 1, pg_role: primary }
        DB2.test: { pg_seq: 2, pg_role: replica }
        third: { pg_seq: 3, pg_role: replica, ansible_host: 10.0.0.3, pg_upstream: db2.test }
      vars:
        pg_cluster: pg
        pg_upstream: ''
        pg_hba_rules:
          - { addr: app.test }
          - { addr: infra }
          - { rules: [ host replication replicator far.test scram-sha-256 ] }
        pgb_hba_rules: [ { rules: [ host all all app.test md5 ] } ]
""";

    private final Map<String, List<String>> dns = new TreeMap<>(Map.of(
            "db1.test",
            List.of("127.0.1.1", "fd00:0:0:0:0:0:0:1", "10.0.0.1"),
            "db2.test",
            List.of("10.0.0.2"),
            "etcd.test",
            List.of("10.0.0.9"),
            "mon.test",
            List.of("10.0.0.8"),
            "far.test",
            List.of("10.0.2.1"),
            "app.test",
            List.of("10.0.1.2", "10.0.1.1")));

    @Test
    void namesBecomeAddressesAndAreRecorded() {
        var spec = spec(accepted(TEXT));

        assertThat(spec.instances())
                .map(instance -> instance.address().value())
                .containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThat(spec.settings().etcdEndpoints()).containsExactly("http://10.0.0.9:2379#etcd.test");
        assertThat(networks(spec.settings().databaseSettings().access().orElseThrow()))
                .containsExactly("10.0.1.1/32", "10.0.1.2/32", "10.0.0.8/32", "10.0.2.1/32");
        assertThat(networks(spec.settings()
                        .sidecars()
                        .pooler()
                        .flatMap(PoolerSpec::access)
                        .orElseThrow()))
                .containsExactly("10.0.1.1/32", "10.0.1.2/32");
        assertThat(HostNames.of(spec.instances().getLast().settingsIn(spec.settings()))
                        .addresses())
                .containsOnlyKeys("db1.test", "db2.test", "third", "etcd.test", "mon.test", "far.test", "app.test");
    }

    @Test
    void withoutDnsTheRecordCountsAndApplySaysSo() {
        var text = TEXT.replace("pg_role: primary", "pg_role: primary, pg_upstream: 'up.test:5436'")
                .replace("pg_upstream: ''", "pg_dns_target: lb.test");
        dns.putAll(Map.of("up.test", List.of("10.0.3.1"), "lb.test", List.of("10.0.3.2")));
        var before = spec(accepted(text));
        dns.clear();

        var after = accepted(text, ApplyPlanTest.running(before));

        assertThat(spec(after)).isEqualTo(before);
        assertThat(after.notices())
                .map(InventoryNotice::sentence)
                .contains(
                        "db1.test does not resolve; using the recorded address 10.0.0.1",
                        "up.test does not resolve; using the recorded address 10.0.3.1");
    }

    @Test
    void theRecordOfAnotherInventoryDoesNotCount() {
        var running = ApplyPlanTest.running(spec(accepted(TEXT)));
        dns.remove("db1.test");

        assertThat(errors(TEXT.replace("pg_cluster: pg", "pg_cluster: other"), running))
                .contains("db1.test does not resolve");
    }

    @Test
    void aNameThatResolvesElsewhereMovesNoInstance() {
        var running = ApplyPlanTest.running(spec(accepted(TEXT)));
        dns.put("db1.test", List.of("10.0.0.77"));

        assertThat(ApplyPlan.of(accepted(TEXT, running), Map.of(PG, running), Map.of(), Instant.EPOCH))
                .isInstanceOf(ApplyPlan.Outcome.Contradicted.class)
                .asString()
                .contains("it is on 10.0.0.1, so correct DNS");
    }

    @Test
    void ofSeveralAddressesOnlyTheRecordedOneIsChosen() {
        var before = spec(accepted(TEXT));
        dns.put("db2.test", List.of("10.0.0.12", "10.0.0.2"));

        assertThat(spec(accepted(TEXT, ApplyPlanTest.running(before)))).isEqualTo(before);
        assertThat(errors(TEXT)).contains("db2.test has several addresses");
    }

    @Test
    void refusesAMachinesOwnLoopbackNameTwoNamesOfOneHostAndACycle() {
        assertThat(errors(TEXT.replace("pg_seq: 2,", "pg_seq: 2, pg_upstream: third,")))
                .contains("pg_upstream");
        dns.put("db1.test", List.of("127.0.1.1"));
        assertThat(errors(TEXT)).contains("resolves only to 127.0.1.1");
        dns.put("db1.test", List.of("10.0.0.2"));
        assertThat(errors(TEXT)).contains("duplicate host");
    }

    @Test
    void aRunningClusterVerifiesEtcdAsBefore() {
        var running = ApplyPlanTest.running(spec(accepted(TEXT.replace("etcd.test", "10.0.0.9"))));

        assertThat(spec(accepted(TEXT, running)).settings().etcdEndpoints()).containsExactly("http://10.0.0.9:2379");
    }

    @Test
    void namesThatWereAcceptedWithoutDnsStillAre() {
        dns.keySet().removeAll(List.of("mon.test", "far.test"));

        assertThat(accepted(TEXT).notices())
                .map(InventoryNotice::sentence)
                .anyMatch(notice -> notice.contains("leaves out a host of the group infra"))
                .anyMatch(notice -> notice.startsWith("PostgreSQL asks DNS"));
    }

    @Test
    void aClientThatResolvesNoNameIsAskedForEverySecret() {
        var asked = new TreeSet<String>();
        var text = TEXT
                + Stream.of("patroni_password", "pg_dbsu_password", "pg_admin_password")
                        .map("        %1$s: \"{{ lookup('env', '%1$s') }}\"\n"::formatted)
                        .collect(Collectors.joining());

        InventoryParser.parse("test.yml", text, Map.of(), reference -> {
            asked.add(reference.text());
            return new Secret("secret");
        });

        assertThat(asked).hasSize(3);
    }

    private InventoryReading read(String text, ClusterState... current) {
        return InventoryParser.parse(
                "test.yml", text, Map.of(), SecretSource.of(Map.of()), new HostLookup(_ -> dns, List.of(current)));
    }

    private Inventory accepted(String text, ClusterState... current) {
        var reading = read(text, current);
        assertThat(reading).isInstanceOf(InventoryReading.Accepted.class);
        return ((InventoryReading.Accepted) reading).inventory();
    }

    private String errors(String text, ClusterState... current) {
        return ((InventoryReading.Refused) read(text, current)).errors().toString();
    }

    private static ClusterSpec spec(Inventory inventory) {
        return inventory.cluster(PG).orElseThrow().spec();
    }

    private static Stream<String> networks(AccessSpec access) {
        return access.rules().stream().flatMap(rule -> rule.lines().stream()).flatMap(line -> line.address().stream());
    }
}
