package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.access.AccessRules.InstanceRole;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessRulesTest {

    private static final InstanceRole PRIMARY = new InstanceRole(DeclaredRole.PRIMARY, false);

    private static final String[] DECLARED = {
        "pg_hba_rules:",
        "- { user: all, db: all, addr: world, auth: deny, title: 'nobody else' }",
        "- { user: +dbrole_readonly, db: shop, addr: cluster, auth: pwd, order: 10 }",
        "- { user: writer, addr: intra, auth: ssl, role: primary, order: 20 }",
        "- { user: reader, addr: 203.0.113.0/24, role: replica, order: 20 }",
        "- { user: etl, addr: 203.0.113.7, auth: md5, role: offline, order: 30 }",
        "- { title: ops, order: 40, rules: ['hostssl all \"on call\" 198.51.100.0 255.255.255.0 cert map=ops # them']"
                + " }",
    };

    @Test
    void declaredRulesComeInTheirOrderAfterThoseOfTheClusterItself() {
        assertThat(lines(PRIMARY))
                .containsSubsequence(
                        "host all postgres all reject",
                        "host replication,all replicator all reject",
                        "host shop +dbrole_readonly 10.1.0.1/32 scram-sha-256",
                        "host shop +dbrole_readonly 10.1.0.2/32 scram-sha-256",
                        "hostssl all writer 10.0.0.0/8 scram-sha-256",
                        "# ops",
                        "hostssl all \"on call\" 198.51.100.0 255.255.255.0 cert map=ops",
                        "# nobody else",
                        "host all all 0.0.0.0/0 reject",
                        "host all all ::/0 reject",
                        "host all all 10.0.0.0/8 scram-sha-256")
                .noneMatch(line -> line.contains(" reader ") || line.contains("etl"));
    }

    @Test
    void standbysOfTheClusterAreLetInByName() {
        assertThat(lines(PRIMARY, "pg_hba_rules: [{ user: '${repl}', db: replication, addr: 10.2.0.1, auth: pwd }]"))
                .containsSubsequence(
                        "host replication replicator 10.2.0.1/32 scram-sha-256",
                        "host replication,all replicator all reject");
    }

    @Test
    void someHoldWhereTheInstanceIsAReplicaOrServesSlowQueries() {
        assertThat(lines(new InstanceRole(DeclaredRole.REPLICA, true)))
                .contains("host all reader 203.0.113.0/24 scram-sha-256", "host all etl 203.0.113.7/32 md5")
                .noneMatch(line -> line.contains("writer"));
    }

    /** Each rule turns somebody away: one that holds elsewhere, too, locks him out. */
    @ParameterizedTest
    @CsvSource({
        "PRIMARY, false, primary",
        "REPLICA, false, replica",
        "REPLICA, true, replica offline",
        "OFFLINE, false, offline",
        "DELAYED, false, delayed",
    })
    void aRuleHoldsOnInstancesOfItsRoleAlone(DeclaredRole role, boolean offlineQuery, String expected) {
        var rules = Stream.of("primary", "replica", "offline", "delayed", "standby")
                .map("- { user: %1$s, addr: world, auth: deny, role: %1$s }"::formatted);
        var declared = Stream.concat(Stream.of("pg_hba_rules:"), rules).toArray(String[]::new);
        assertThat(lines(new InstanceRole(role, offlineQuery), declared))
                .filteredOn(line -> line.endsWith("0.0.0.0/0 reject"))
                .extracting(line -> List.of(line.split(" ", -1)).get(2))
                .containsExactly(expected.split(" "));
    }

    @Test
    void nobodyElseMayConnectWhereTheDefaultsAreDeclared() {
        assertThat(lines(PRIMARY, "pg_default_hba_rules: [{ user: app, addr: intra }]"))
                .contains("host all app 10.0.0.0/8 scram-sha-256", "host all all 10.1.0.1/32 scram-sha-256")
                .doesNotContain("host all all 10.0.0.0/8 scram-sha-256");
    }

    @Test
    void theIntranetIsWhatIsDeclaredToBe() {
        var networks = "node_firewall_intranet: [10.55.10.0/24, 10.55.11.7]";
        assertThat(lines(PRIMARY, networks, "pg_hba_rules: [{ user: app, addr: intra, auth: ssl }]"))
                .containsSubsequence(
                        "hostssl all app 10.55.10.0/24 scram-sha-256",
                        "hostssl all app 10.55.11.7/32 scram-sha-256",
                        "host all all 10.55.10.0/24 scram-sha-256",
                        "host all all 10.1.0.1/32 scram-sha-256")
                .noneMatch(line -> line.contains("10.0.0.0/8"));
        assertThat(lines(PRIMARY, networks, "pg_default_hba_rules: [{ user: app, addr: intra }]"))
                .contains("host all app 10.55.10.0/24 scram-sha-256")
                .doesNotContain("host all all 10.55.10.0/24 scram-sha-256");
    }

    private static List<String> lines(InstanceRole standing) {
        return lines(standing, DECLARED);
    }

    private static List<String> lines(InstanceRole standing, String... declared) {
        var own = new NodeAddress("10.1.0.1");
        var spec = Inventories.orders(declared).spec();
        var members = spec.instances().stream().limit(2).map(Member::of).toList();
        var access = spec.settings().databaseSettings().access().orElseThrow();
        return new AccessRules(
                        own,
                        members,
                        "postgres",
                        DatabaseSettings.DEFAULT_REPLICATOR,
                        access,
                        standing,
                        List.of(),
                        "scram-sha-256")
                .hbaText()
                .lines()
                .map(line -> line.replaceAll("\\s+", " "))
                .toList();
    }
}
