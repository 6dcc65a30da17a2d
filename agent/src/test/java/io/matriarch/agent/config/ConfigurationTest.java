package io.matriarch.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigurationTest {

    private static final Upstream LEADER = new Upstream("pg-test-1", new NodeAddress("10.10.10.11"), 5432);

    @Test
    void aStandbyKnowsItsLeaderAndItsSlotButNoPassword() {
        var text = configuration(new TreeMap<>()).render(new StartAs.Standby(LEADER));
        assertThat(text)
                .contains("primary_slot_name = 'pg_test_2'")
                .contains("host=''10.10.10.11''", "passfile=''/base/secrets/pgpass''", "application_name=''pg-test-2''")
                .doesNotContain("s3cret");
        assertThat(Configuration.upstreamIn(text)).contains(LEADER);
    }

    @Test
    void aStandbyTakesNothingFromALeaderThatHasBecomeAStandby() {
        var text = configuration(new TreeMap<>()).render(new StartAs.Standby(LEADER.asPrimary()));
        assertThat(text).contains(" target_session_attrs=primary'");
        assertThat(Configuration.upstreamIn(text)).contains(LEADER.asPrimary());
        assertThat(configuration(new TreeMap<>()).render(new StartAs.Standby(LEADER)))
                .doesNotContain("target_session_attrs");
    }

    @Test
    void onlyWhoHurriesBeginsAWalFileWithoutFillingIt() {
        var declared = new TreeMap<>(Map.of("wal_init_zero", "on"));
        assertThat(configuration(declared).render(new StartAs.Standby(LEADER, true)))
                .contains("wal_init_zero = 'off'");
        assertThat(configuration(declared).render(new StartAs.Standby(LEADER))).contains("wal_init_zero = 'on'");
        assertThat(configuration(new TreeMap<>()).render(new StartAs.Standby(LEADER)))
                .doesNotContain("wal_init_zero");
    }

    @Test
    void aPrimaryKnowsNoLeader() {
        var text = configuration(new TreeMap<>()).render(new StartAs.Primary());
        assertThat(text).doesNotContain("primary_conninfo", "restore_command");
        assertThat(Configuration.upstreamIn(text)).isEmpty();
    }

    /** The address comes and goes, so it cannot be listened to by name. */
    @Test
    void aServerAnswersAtTheVirtualAddressItselfWhereNoBalancerDoes() {
        var address = Optional.of(new VirtualIpSpec(new NodeAddress("10.10.10.2"), 24, Optional.empty()));
        var usual = configuration(new TreeMap<>());
        var alone = usual.settings().cluster().withPeriphery(SidecarSettings.NONE.withVirtualAddress(address));
        var text = new Configuration(
                        usual.settings().withCluster(alone),
                        usual.parameters(),
                        usual.sockets(),
                        usual.passwordFile(),
                        Configuration.NO_STANDBYS,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false)
                .render(new StartAs.Primary());
        assertThat(text).contains("listen_addresses = '*'");
    }

    @Test
    void clientsCanEncryptWhereThatIsDeclaredAndACertificateOfOnesOwnComesFirst() {
        var parameters = new TreeMap<String, String>();
        assertThat(configuration(parameters).render(new StartAs.Primary())).contains("ssl = 'off'");
        parameters.put("ssl", "on");
        assertThat(configuration(parameters).render(new StartAs.Primary()))
                .contains("ssl = 'on'", "ssl_cert_file = '/base/secrets/server.crt'");
        parameters.remove("ssl");
        parameters.put("ssl_cert_file", "/pg/cert/server.crt");
        assertThat(configuration(parameters).render(new StartAs.Primary()))
                .contains("ssl = 'on'", "ssl_cert_file = '/pg/cert/server.crt'");
    }

    @Test
    void protectedAndMalformedParametersAreIgnoredAndNamed() {
        var parameters = new TreeMap<String, String>();
        parameters.put("work_mem", "64MB");
        parameters.put("Listen_Addresses", "*");
        parameters.put("bad name", "x");
        parameters.put("auto_explain.log_min_duration", "1s");
        var configuration = configuration(parameters);
        assertThat(configuration.ignoredParameters()).containsExactlyInAnyOrder("Listen_Addresses", "bad name");
        assertThat(configuration.render(new StartAs.Primary()))
                .contains(
                        "work_mem = '64MB'", "auto_explain.log_min_duration = '1s'", "listen_addresses = '10.10.10.12'")
                .doesNotContain("bad name");
    }

    @Test
    void membersMayReplicateAndTheSuperuserIsOfThisNodeOnly() {
        var settings = configuration(new TreeMap<>()).settings();
        var lines = AccessRules.of(settings, "postgres", true)
                .hbaText()
                .lines()
                .map(line -> line.replaceAll("\\s+", " "))
                .toList();
        assertThat(lines)
                .containsSubsequence(
                        "host all postgres 10.10.10.12/32 scram-sha-256",
                        "host all postgres all reject",
                        "host replication,all replicator 10.10.10.11/32 scram-sha-256",
                        "host all +matriarch_link 10.10.10.11/32 scram-sha-256",
                        "host replication,all replicator all reject",
                        "host all all 10.0.0.0/8 scram-sha-256")
                .noneMatch(line -> line.contains("replicator 127."));
    }

    @Test
    void membersOnLoopbackMayComeFromAnyLoopbackAddress() {
        var own = new NodeAddress("127.0.0.12");
        var text = new AccessRules(
                        own,
                        List.of(),
                        "postgres",
                        DatabaseSettings.DEFAULT_REPLICATOR,
                        AccessSpec.NONE,
                        new AccessRules.InstanceRole(DeclaredRole.PRIMARY, false),
                        List.of(),
                        "scram-sha-256")
                .hbaText()
                .replaceAll(" +", " ");
        assertThat(text)
                .contains("host replication,all replicator 127.0.0.0/8 scram-sha-256")
                .contains("host all postgres 127.0.0.1/32 scram-sha-256");
    }

    @Test
    void waitsForSoManyOfTheStandbysUnderTheirNamesOfTheEpoch() {
        var standbys = StandbySet.of(List.of(InstanceId.parse("pg-test-1"), InstanceId.parse("pg-test-3")));
        assertThat(Configuration.standbyNamesFor(new Epoch(5), standbys))
                .isEqualTo("ANY 1 (\"pg-test-1@5\", \"pg-test-3@5\")");
        assertThat(Configuration.standbyNamesFor(new Epoch(5), StandbySet.NONE)).isEqualTo(Configuration.NO_STANDBYS);
    }

    @Test
    void readsForWhomItWaitsFromWhatItRenders() {
        var standbys = StandbySet.of(List.of(InstanceId.parse("pg-test-1"), InstanceId.parse("pg-test-3")));
        for (var rule : List.of(
                Configuration.standbyNamesFor(new Epoch(5), standbys),
                Configuration.BLOCK_ALL_COMMITS,
                Configuration.NO_STANDBYS)) {
            var text = configuration(new TreeMap<>(), rule).render(new StartAs.Primary());
            assertThat(Configuration.standbyNamesIn(text)).isEqualTo(rule);
        }
    }

    @Test
    void aStandbyOfALeaderThatCountsStreamsUnderTheNameOfTheEpoch() {
        var leader = new Upstream("pg-test-1", new NodeAddress("10.10.10.11"), 5432, Optional.of(new Epoch(5)));
        var text =
                configuration(new TreeMap<>(), Configuration.BLOCK_ALL_COMMITS).render(new StartAs.Standby(leader));
        assertThat(text).contains("application_name=''pg-test-2@5''");
        assertThat(Configuration.upstreamIn(text)).contains(leader);
    }

    @Test
    void noDeclaredParameterMakesAnAcknowledgementWorthLessThanADisk() {
        var parameters = new TreeMap<String, String>();
        parameters.put("Synchronous_Commit", "remote_write");
        assertThat(configuration(parameters, Configuration.BLOCK_ALL_COMMITS).render(new StartAs.Primary()))
                .contains("synchronous_commit = 'on'");
        assertThat(configuration(parameters).render(new StartAs.Primary()))
                .contains("synchronous_commit = 'remote_write'");
        parameters.put("Synchronous_Commit", "remote_apply");
        assertThat(configuration(parameters, Configuration.BLOCK_ALL_COMMITS).render(new StartAs.Primary()))
                .contains("synchronous_commit = 'remote_apply'");
    }

    @Test
    void withoutALossBoundCommitsStayDurableWhileThePrimaryIsAlone() {
        var declared = ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), 0);
        var parameters = new TreeMap<>(Map.of("synchronous_commit", "off"));

        var text = configuration(declared, parameters, Configuration.NO_STANDBYS, new TreeMap<>())
                .render(new StartAs.Primary());

        assertThat(text).contains("synchronous_commit = 'on'");
        assertThat(Configuration.isDurableIn(text)).isTrue();
        assertThat(Configuration.isDurableIn(configuration(parameters).render(new StartAs.Primary())))
                .isFalse();
    }

    @Test
    void aStandbyHasAtLeastWhatItsPrimaryHas() {
        var parameters = new TreeMap<String, String>();
        parameters.put("max_connections", "50");
        parameters.put("max_wal_senders", "40");
        var ofPrimary = new TreeMap<String, Integer>();
        ofPrimary.put("max_connections", 100);
        ofPrimary.put("max_wal_senders", 24);
        ofPrimary.put("max_prepared_transactions", 7);
        var configuration = configuration(parameters, Configuration.NO_STANDBYS, ofPrimary);

        assertThat(configuration.held(new StartAs.Standby(LEADER)).keySet())
                .containsExactly("max_connections", "max_prepared_transactions");
        assertThat(configuration.render(new StartAs.Standby(LEADER)))
                .contains("max_connections = '100'", "max_wal_senders = '40'", "max_prepared_transactions = '7'");
        assertThat(configuration.held(new StartAs.Primary())).isEmpty();
        assertThat(configuration.render(new StartAs.Primary())).contains("max_connections = '50'");
    }

    @Test
    void readsParametersFromWhatItRenders() {
        var parameters = new TreeMap<String, String>();
        parameters.put("log_line_prefix", "it's \\%p ''\n");
        assertThat(Configuration.valuesIn(configuration(parameters).render(new StartAs.Primary())))
                .containsEntry("log_line_prefix", "it's \\%p ''\n")
                .containsEntry("cluster_name", "pg-test-2");
    }

    private static Configuration configuration(SortedMap<String, String> parameters) {
        return configuration(parameters, Configuration.NO_STANDBYS);
    }

    private static Configuration configuration(SortedMap<String, String> parameters, String waitsFor) {
        return configuration(parameters, waitsFor, new TreeMap<>());
    }

    private static Configuration configuration(
            SortedMap<String, String> parameters, String waitsFor, SortedMap<String, Integer> ofPrimary) {
        return configuration(ClusterSettings.defaults(), parameters, waitsFor, ofPrimary);
    }

    private static Configuration configuration(
            ClusterSettings cluster,
            SortedMap<String, String> parameters,
            String waitsFor,
            SortedMap<String, Integer> ofPrimary) {
        var settings = LocalServers.declared(cluster, 5432, List.of(), List.of(), parameters);
        var members = List.of(
                new Member(InstanceId.parse("pg-test-1"), new NodeAddress("10.10.10.11")),
                new Member(InstanceId.parse("pg-test-2"), new NodeAddress("10.10.10.12")));
        return new Configuration(
                new ServerSettings(
                        InstanceId.parse("pg-test-2"),
                        new NodeAddress("10.10.10.12"),
                        settings,
                        members,
                        new Secret("s3cret"),
                        new Secret("s3cret"),
                        new TreeMap<>()),
                new Parameters(
                        settings.parameterDigest(),
                        Configuration.applicable(settings.parameters()),
                        new TreeMap<>(),
                        ofPrimary),
                Path.of("/base/sockets"),
                Path.of("/base/secrets/pgpass"),
                waitsFor,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new SelfSignedCertificate.Pair(
                        Path.of("/base/secrets/server.crt"), Path.of("/base/secrets/server.key"))),
                Optional.empty(),
                Optional.empty(),
                false);
    }
}
