package io.matriarch.agent.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.matriarch.agent.catalog.PasswordLookup;
import io.matriarch.agent.config.PoolerVersion;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessRule.Line;
import io.matriarch.protocol.postgres.AccessRule.Scope;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PgbouncerTest {

    private static final List<String> PAUSE = List.of("PAUSE");
    private static final List<String> RESUME = List.of("RESUME");
    private static final RoleName APP = new RoleName("app");
    private static final InstanceId SELF = InstanceId.parse("pg-test-1");
    private static final InstanceId OTHER = InstanceId.parse("pg-test-2");

    private static List<Sidecar> around(InstanceId leader, boolean betweenLeaders) {
        return around(leader, betweenLeaders, Optional.empty());
    }

    private static List<Sidecar> around(InstanceId leader, boolean betweenLeaders, Optional<Boolean> serverAway) {
        return around(leader, betweenLeaders, serverAway, Optional.empty());
    }

    private static List<Sidecar> around(
            InstanceId leader,
            boolean betweenLeaders,
            Optional<Boolean> serverAway,
            Optional<PoolerSpec.Encryption> encryption) {
        return TestSidecars.poolers(new SidecarFacts(
                config(encryption), Optional.of(leader), betweenLeaders, serverAway, false, Optional.empty()));
    }

    private static AgentConfig config(Optional<PoolerSpec.Encryption> encryption) {
        var pooler = new PoolerSpec(
                6432,
                PoolMode.TRANSACTION,
                List.of(
                        PooledDatabase.of(new DatabaseName("shop")),
                        PooledDatabase.of(new DatabaseName("till")).withAsker(Optional.of(new RoleName("asker")))),
                List.of(new PooledUser(APP, Optional.of(PoolMode.SESSION), Optional.empty())),
                Optional.of(new AccessSpec(
                        List.of(
                                rule(Scope.ON_THE_PRIMARY, "all", "203.0.113.0/24"),
                                rule(Scope.ON_REPLICAS, "app", "198.51.100.7/32")),
                        true)),
                encryption);
        var passwords = new TreeMap<RoleName, Secret>();
        passwords.put(APP, new Secret("so \"secret\""));
        passwords.put(new RoleName("direct"), new Secret("direct"));
        passwords.put(new RoleName("asker"), new Secret("may I"));
        return new AgentConfig(
                SELF,
                new NodeAddress("10.10.10.11"),
                "/base",
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withPooler(Optional.of(pooler))),
                List.of(
                        new Member(SELF, new NodeAddress("10.10.10.11")),
                        new Member(OTHER, new NodeAddress("10.10.10.12"))),
                new Secret("s"),
                new Secret("s"),
                passwords);
    }

    private static AccessRule rule(Scope scope, String user, String network) {
        return new AccessRule("", scope, List.of(new Line("host", "all", user, Optional.of(network), "scram-sha-256")));
    }

    /** Balancers and poolers of members come in place of clients, whatever is declared. */
    @Test
    void letsInWhoeverIsDeclaredToComeByHimself() {
        assertThat(around(SELF, false))
                .extracting(sidecar -> sidecar.files().get("hba.conf"))
                .allSatisfy(rules -> {
                    assertThat(rules)
                            .contains("10.10.10.12/32", "203.0.113.0/24")
                            .doesNotContain("198.51.100.7", "10.0.0.0/8");
                    assertThat(rules.indexOf("10.10.10.12/32")).isLessThan(rules.indexOf("203.0.113.0/24"));
                });
        assertThat(around(OTHER, false).getFirst().files().get("hba.conf"))
                .contains("198.51.100.7")
                .doesNotContain("203.0.113.0");
    }

    private static String line(Sidecar sidecar, String file, String beginning) {
        return sidecar.files()
                .getOrDefault(file, "")
                .lines()
                .filter(line -> line.startsWith(beginning))
                .findFirst()
                .orElse("");
    }

    @Test
    void onePoolerStaysWithItsServerAndTheOtherWithTheLeader() {
        var own = "shop = host='/base/pg-test-1/sockets' port=5432 dbname='shop'";
        assertThat(around(SELF, false))
                .extracting(sidecar -> line(sidecar, "pgbouncer.ini", "shop"))
                .containsExactly(own, own);
        assertThat(around(OTHER, false))
                .extracting(sidecar -> line(sidecar, "pgbouncer.ini", "shop"))
                .containsExactly(own, "shop = host='10.10.10.12' port=6433 dbname='shop'");
    }

    @Test
    void poolersEncryptAmongThemselvesWhereAllHaveTo() {
        assertThat(around(OTHER, false)).allSatisfy(pooler -> {
            assertThat(line(pooler, "pgbouncer.ini", "client_tls")).isEmpty();
            assertThat(line(pooler, "pgbouncer.ini", "server_tls")).endsWith("disable");
        });
        assertThat(around(OTHER, false, Optional.empty(), Optional.of(PoolerSpec.Encryption.REQUIRED)))
                .allSatisfy(pooler -> {
                    assertThat(line(pooler, "pgbouncer.ini", "client_tls_sslmode"))
                            .endsWith("require");
                    assertThat(line(pooler, "pgbouncer.ini", "client_tls_key_file"))
                            .endsWith("/base/pg-test-1/secrets/server.key");
                    assertThat(line(pooler, "pgbouncer.ini", "server_tls")).endsWith("require");
                });
    }

    @Test
    void withAnIssuedCertificateAReloadReadsOnlyTheClustersRoots() {
        var certificate = new TlsConfig.Certificate("chain", new Secret("key"), List.of(), "ca");
        var config = config(Optional.empty())
                .with(new TlsConfig(certificate, "roots", TlsConfig.Mode.REQUIRED, new TreeMap<>(), List.of()));

        assertThat(TestSidecars.poolers(
                        new SidecarFacts(config, Optional.of(OTHER), false, Optional.empty(), false, Optional.empty())))
                .extracting(pooler -> line(pooler, "pgbouncer.ini", "client_tls_ca_file"))
                .containsExactly("client_tls_ca_file = root.crt", "client_tls_ca_file = root.crt");
    }

    @Test
    void clientsOfTheLeaderWaitWhileThereIsNone() {
        assertThat(around(SELF, true)).extracting(Sidecar::orders).containsExactly(RESUME, PAUSE);
        assertThat(around(OTHER, false)).extracting(Sidecar::orders).containsExactly(RESUME, RESUME);
        // Those of another node wait there.
        assertThat(around(OTHER, true)).extracting(Sidecar::orders).containsExactly(RESUME, RESUME);
    }

    @Test
    void clientsOfAServerWaitWhileThatIsAwayForAMoment() {
        assertThat(around(OTHER, false, Optional.of(true)))
                .extracting(Sidecar::orders)
                .containsExactly(PAUSE, RESUME);
        assertThat(around(OTHER, false, Optional.of(false)))
                .extracting(Sidecar::orders)
                .containsExactly(RESUME, RESUME);
    }

    @Test
    void asksADatabaseForPasswordsItDoesNotKnowWhereThatIsDeclared() {
        assertThat(around(OTHER, false)).allSatisfy(sidecar -> {
            assertThat(line(sidecar, "pgbouncer.ini", "till")).endsWith(" auth_user='asker'");
            assertThat(line(sidecar, "pgbouncer.ini", "shop")).doesNotContain("auth_user");
            assertThat(line(sidecar, "pgbouncer.ini", "auth_query")).endsWith(" = " + PasswordLookup.QUERY);
            assertThat(line(sidecar, "users.txt", "\"asker\"")).isEqualTo("\"asker\" \"may I\"");
        });
    }

    @Test
    void aVersionGetsOnlyTheSettingsThatItKnows() {
        var facts = new SidecarFacts(
                config(Optional.empty()), Optional.of(SELF), false, Optional.empty(), false, Optional.empty());
        var files = Pgbouncer.of(facts, Optional.empty(), TestSidecars.UNKNOWN_ACCESS)
                .getLast()
                .files();

        assertThat(PoolerReload.forVersion(new PoolerVersion(1, 21), files)).isEqualTo(files);
        assertThat(files.get(Pgbouncer.CONFIGURATION)).contains("max_prepared_statements", "peer_id", "[peers]");
        assertThat(PoolerReload.forVersion(new PoolerVersion(1, 18), files).get(Pgbouncer.CONFIGURATION))
                .doesNotContain("max_prepared_statements", "peer")
                .contains("pool_mode = transaction", "unix_socket_mode");
    }

    @Test
    void aReloadThatStoppedHalfwayIsFoundOut() {
        var file = new PoolerReadBack(
                "[databases]\nshop = host='10.0.0.2' port=6433 dbname='shop'\n[pgbouncer]\npool_mode = transaction\nserver_login_retry = 0.1\n");
        var settings = List.<SortedMap<String, String>>of(
                new TreeMap<>(Map.of("key", "pool_mode", "value", "session")),
                new TreeMap<>(Map.of("key", "server_login_retry", "value", "0.100")));

        assertThat(file.differences(settings)).contains("pool_mode = transaction");
        assertThatIOException()
                .isThrownBy(() -> file.requireServers(
                        List.of(new TreeMap<>(Map.of("name", "shop", "host", "/sockets", "port", "5432")))))
                .withMessageContaining("10.0.0.2:6433");
    }

    @Test
    void knowsThePasswordsOfThoseWhoMayUseIt() {
        assertThat(around(SELF, false)).allSatisfy(sidecar -> {
            assertThat(line(sidecar, "users.txt", "\"app\"")).isEqualTo("\"app\" \"so \"\"secret\"\"\"");
            assertThat(sidecar.files().get("users.txt")).doesNotContain("direct");
            assertThat(line(sidecar, "pgbouncer.ini", "app"))
                    .isEqualTo("app = pool_mode=session max_user_connections=-1");
        });
    }
}
