package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.rules.NoHttps;
import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.report.PostgresReport.Upstream;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class AnswersTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-1");
    private static final NodeAddress ADDRESS = new NodeAddress("10.10.10.11");
    static final long NOW = Duration.ofSeconds(100).toNanos();
    private static final AgentConfig CONFIG = tagged(new PatroniTags(false, false, false, true, Optional.empty()));

    private static AgentConfig tagged(PatroniTags tags) {
        return new AgentConfig(
                SELF,
                ADDRESS,
                "/base",
                Optional.empty(),
                List.of("http://127.0.0.1:2379"),
                Timings.of(Duration.ofSeconds(30)).lease(),
                ClusterSettings.defaults(),
                List.of(
                        new Member(SELF, ADDRESS)
                                .withTags(Optional.of(new InstanceTags(false, 100, Optional.of(tags)))),
                        new Member(InstanceId.parse("pg-test-2"), new NodeAddress("10.10.10.12"))),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
    }

    /** etcd does not answer, and PostgreSQL's start time is unknown. */
    public static final Lookups NOBODY = lookups(new TreeMap<>(), Optional.empty());

    private static Lookups lookups(SortedMap<String, String> keys, Optional<Instant> startedAt) {
        return new Lookups() {
            @Override
            public SortedMap<String, String> inEtcd(List<String> names) {
                var asked = new TreeMap<>(keys);
                asked.keySet().retainAll(names);
                return asked;
            }

            @Override
            public Optional<Instant> startedAt() {
                return startedAt;
            }

            @Override
            public Instant now() {
                return Instant.EPOCH.plusSeconds(100);
            }

            @Override
            public Optional<StandbyRecord> synchronous() {
                return Optional.empty();
            }

            @Override
            public boolean hasLeader() {
                return false;
            }

            @Override
            public List<ServedCertificate> certificates() {
                return List.of();
            }
        };
    }

    static PostgresReport server(ServerState state, ServerRole role, boolean streaming) {
        var standby = role == ServerRole.STANDBY;
        return new PostgresReport(
                state,
                Optional.of(role),
                Optional.of(new SystemIdentifier("7268616322854375442")),
                Optional.of(new Timeline(2)),
                Optional.of(new Lsn(5000)),
                standby ? Optional.of(new Lsn(4000)) : Optional.empty(),
                standby
                        ? Optional.of(new Upstream(
                                Optional.of(ADDRESS), streaming, Optional.empty(), Optional.of(new Lsn(5000))))
                        : Optional.empty(),
                standby
                        ? List.of()
                        : List.of(new StandbyLink(
                                "pg-test-2",
                                "streaming",
                                Optional.of(new Lsn(5000)),
                                Optional.of(new Lsn(4900)),
                                Optional.of(new Lsn(4800)))),
                Optional.of(150_017),
                Optional.empty());
    }

    static Snapshot snapshot(PostgresReport server, Optional<Long> authorityUntil) {
        return snapshot(server, authorityUntil, Optional.empty());
    }

    private static Snapshot snapshot(PostgresReport server, Optional<Long> authorityUntil, Optional<Long> ledNanos) {
        var report = new AgentReport(
                1,
                SELF,
                new Epoch(3),
                server,
                authorityUntil.map(_ -> new Epoch(3)),
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty());
        return new Snapshot(
                report,
                CONFIG,
                authorityUntil,
                false,
                false,
                ledNanos,
                Optional.empty(),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
    }

    static Snapshot leader() {
        return snapshot(server(ServerState.RUNNING, ServerRole.PRIMARY, false), Optional.of(NOW + 1));
    }

    static Snapshot replica(boolean streaming) {
        return snapshot(server(ServerState.RUNNING, ServerRole.STANDBY, streaming), Optional.empty());
    }

    @Test
    void aReplicaThatIsToGetNoShareOfTheLoadAnswersNoBalancer() {
        var spared = tagged(new PatroniTags(false, true, false, false, Optional.empty()));
        var usual = replica(true);
        var seen = new Snapshot(
                usual.report(),
                spared,
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
        assertThat(status("/replica", usual)).isEqualTo(200);
        assertThat(status("/replica", seen)).isEqualTo(503);
        assertThat(status("/read-only", seen)).isEqualTo(503);
        assertThat(status("/health", seen)).isEqualTo(200);
    }

    private static int status(String target, Snapshot seen) {
        var parts = target.split("\\?", 2);
        var query = new TreeMap<String, String>();
        if (parts.length == 2) {
            for (var word : parts[1].split("&", -1)) {
                var pair = word.split("=", 2);
                query.put(pair[0], pair[1]);
            }
        }
        return Answers.of(parts[0], query, seen, NOBODY, NOW, true).status();
    }

    @ParameterizedTest
    @CsvSource({
        "/, 200, 503, 503",
        "/primary, 200, 503, 503",
        "/read-write, 200, 503, 503",
        "/leader, 200, 503, 503",
        "/replica, 503, 200, 503",
        "/replica?lag=1000, 503, 200, 503",
        "/replica?lag=999, 503, 503, 503",
        "/replica?lag=16MB, 503, 200, 503",
        "/replica?tag_x=y, 503, 503, 503",
        "/replica?tag_clonefrom=True, 503, 200, 503",
        "/replica?tag_clonefrom=false, 503, 503, 503",
        "/replica?replication_state=streaming, 503, 200, 503",
        "/read-only, 200, 200, 503",
        "/async, 503, 200, 503",
        "/sync, 503, 503, 503",
        "/quorum, 503, 503, 503",
        "/read-only-sync, 200, 503, 503",
        "/standby-leader, 503, 503, 503",
        "/health, 200, 200, 503",
        "/liveness, 200, 200, 200",
        "/readiness, 200, 200, 503",
        "/patroni, 200, 200, 200",
        "/cluster, 200, 200, 200",
        "/history, 200, 200, 200",
        "/config, 200, 200, 200",
        "/metrics, 200, 200, 200",
        "/pooled-primary, 200, 404, 404",
        "/whatever, 503, 503, 503"
    })
    void theStatusSaysWhatAServerIs(String target, int ofLeader, int ofReplica, int ofStopped) {
        assertThat(status(target, leader())).as("leader").isEqualTo(ofLeader);
        assertThat(status(target, replica(true))).as("replica").isEqualTo(ofReplica);
        assertThat(status(target, snapshot(PostgresReport.of(ServerState.STOPPED), Optional.empty())))
                .as("stopped")
                .isEqualTo(ofStopped);
    }

    @Test
    void aPrimaryWhoseAuthorityHasRunOutIsNone() {
        var late = snapshot(server(ServerState.RUNNING, ServerRole.PRIMARY, false), Optional.of(NOW));
        assertThat(status("/primary", late)).isEqualTo(503);
        assertThat(status("/read-only", late)).isEqualTo(503);
        assertThat(status("/health", late)).isEqualTo(200);
    }

    @Test
    void aFrozenPrimaryRefusesTheCheckOfItsPooler() {
        var frozen = FrozenPrimary.report(server(ServerState.RUNNING, ServerRole.PRIMARY, false));
        assertThat(status("/pooled-primary", snapshot(frozen, Optional.empty())))
                .isEqualTo(503);
    }

    @Test
    void aPoolerGoesOnTakingClientsOfTheLeaderUntilThereIsAnother() {
        var stopped = PostgresReport.of(ServerState.STOPPED);
        assertThat(status("/pooled-primary", snapshot(stopped, Optional.empty(), Optional.of(NOW - 1))))
                .isEqualTo(200);
        var longAgo = NOW - Duration.ofSeconds(5).toNanos();
        assertThat(status("/pooled-primary", snapshot(stopped, Optional.empty(), Optional.of(longAgo))))
                .isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, STANDBY, pg-test-2", "RUNNING, PRIMARY, ''", "UNKNOWN, PRIMARY, ''"})
    void aMemberNamesTheNewPrimaryOnceItsOwnServerIsNone(ServerState state, ServerRole role, String named) {
        var before = snapshot(server(state, role, false), Optional.empty());
        var seen = new Snapshot(
                before.report(),
                CONFIG,
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.of(InstanceId.parse("pg-test-2")),
                NOW,
                before.history(),
                0);
        assertThat(Answers.of("/pooled-primary", new TreeMap<>(), seen, NOBODY, NOW, true))
                .isEqualTo(Answer.text(404, named));
    }

    @Test
    void clientsOfAPoolerStayWhileItsServerIsAwayForAMoment() {
        var crashed = snapshot(PostgresReport.of(ServerState.CRASHED), Optional.empty());
        assertThat(status("/pooled/read-only", crashed)).isEqualTo(503);
        var away = new Snapshot(
                crashed.report(),
                crashed.config(),
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
        assertThat(status("/pooled/read-only", away)).isEqualTo(404);
        assertThat(status("/read-only", away)).isEqualTo(503);
        assertThat(status("/pooled/replica?replication_state=streaming", replica(true)))
                .isEqualTo(200);
        assertThat(status("/pooled/replica", leader())).isEqualTo(503);
    }

    @Test
    void aReplicaThatDoesNotStreamServesReadsButPassesNoBoundOnItsLag() {
        assertThat(status("/replica", replica(false))).isEqualTo(200);
        assertThat(status("/replica?lag=100MB", replica(false))).isEqualTo(503);
        assertThat(status("/readiness", replica(false))).isEqualTo(503);
    }

    /** It has received up to 5000 and replayed up to 4000. */
    @ParameterizedTest
    @CsvSource({
        "/replica?lag=3000, 200",
        "/replica?lag=2999, 503",
        "/async?lag=2999, 503",
        "/replica?lag=2.9kB, 503",
        "/replica?lag=3.1kB, 200",
        "/readiness, 200",
        "/readiness?lag=3000, 200",
        "/readiness?lag=2999, 503",
        "/readiness?lag=2999&mode=apply, 503",
        "/readiness?lag=2000&mode=write, 200",
        "/readiness?lag=1999&mode=write, 503"
    })
    void aReplicaIsAsFarBehindAsTheLeaderIsAhead(String target, int status) {
        var server = server(ServerState.RUNNING, ServerRole.STANDBY, true)
                .withReplay(Optional.of(new Replay(false, Optional.of(new Lsn(7000)), Optional.empty())));
        assertThat(status(target, snapshot(server, Optional.empty()))).isEqualTo(status);
    }

    @Test
    void aReplicaIsNotReadyWhenItLacksMoreThanAFailoverMayLose() {
        var server = server(ServerState.RUNNING, ServerRole.STANDBY, true);
        var bound = CONFIG.settings().rpoBytes();
        var close =
                server.withReplay(Optional.of(new Replay(false, Optional.of(new Lsn(4000 + bound)), Optional.empty())));
        assertThat(status("/readiness", snapshot(close, Optional.empty()))).isEqualTo(200);
        var far =
                server.withReplay(Optional.of(new Replay(false, Optional.of(new Lsn(4001 + bound)), Optional.empty())));
        assertThat(status("/readiness", snapshot(far, Optional.empty()))).isEqualTo(503);
    }

    @Test
    void saysThatSomebodyHasPausedTheReplay() {
        for (var paused : List.of(true, false)) {
            var server = server(ServerState.RUNNING, ServerRole.STANDBY, true)
                    .withReplay(Optional.of(new Replay(paused, Optional.empty(), Optional.empty())));
            var seen = snapshot(server, Optional.empty());
            assertThat(Answers.of("/patroni", new TreeMap<>(), seen, NOBODY, NOW, true)
                            .body())
                    .contains("\"paused\":" + paused);
            assertThat(Answers.of("/metrics", new TreeMap<>(), seen, NOBODY, NOW, true)
                            .body())
                    .contains("patroni_xlog_paused{scope=\"pg-test\",name=\"pg-test-1\"} " + (paused ? 1 : 0) + "\n");
        }
    }

    @Test
    void aLoopThatStandsStillIsNotAlive() {
        var ttl = CONFIG.lease().ttl().toNanos();
        var query = new TreeMap<String, String>();
        assertThat(Answers.of("/liveness", query, leader(), NOBODY, NOW + ttl, true)
                        .status())
                .isEqualTo(503);
        assertThat(Answers.of("/liveness", query, replica(true), NOBODY, NOW + ttl, true)
                        .status())
                .isEqualTo(200);
        assertThat(Answers.of("/liveness", query, replica(true), NOBODY, NOW + 2 * ttl, true)
                        .status())
                .isEqualTo(503);
    }

    @Test
    void theStatusBodyIsLikePatronis() throws Exception {
        var body = new ObjectMapper()
                .readTree(Answers.of("/patroni", new TreeMap<>(), replica(true), NOBODY, NOW, true)
                        .body());
        assertThat(body.get("state").asText()).isEqualTo("running");
        assertThat(body.get("role").asText()).isEqualTo("replica");
        assertThat(body.get("server_version").asInt()).isEqualTo(150_017);
        assertThat(body.get("timeline").asInt()).isEqualTo(2);
        assertThat(body.at("/xlog/received_location").asLong()).isEqualTo(5000);
        assertThat(body.at("/xlog/replayed_location").asLong()).isEqualTo(4000);
        assertThat(body.get("database_system_identifier").asText()).isEqualTo("7268616322854375442");
        assertThat(body.at("/patroni/scope").asText()).isEqualTo("pg-test");
        assertThat(body.at("/patroni/name").asText()).isEqualTo("pg-test-1");
    }

    @Test
    void aLeaderWithoutEtcdLeadsAndSaysSo() throws Exception {
        var seen = leader();
        var failsafe = new Snapshot(
                seen.report(),
                CONFIG,
                seen.writeDeadlineNanos(),
                true,
                false,
                Optional.of(NOW),
                Optional.empty(),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
        assertThat(status("/primary", failsafe)).isEqualTo(200);
        var body = new ObjectMapper()
                .readTree(Answers.of("/patroni", new TreeMap<>(), failsafe, NOBODY, NOW, true)
                        .body());
        assertThat(body.get("failsafe_mode_is_active").asBoolean()).isTrue();
        assertThat(body.get("cluster_unlocked").asBoolean()).isTrue();
        assertThat(Answers.of("/metrics", new TreeMap<>(), failsafe, NOBODY, NOW, true)
                        .body())
                .contains("patroni_failsafe_mode_is_active{scope=\"pg-test\",name=\"pg-test-1\"} 1\n");
        assertThat(Answers.of("/metrics", new TreeMap<>(), seen, NOBODY, NOW, true)
                        .body())
                .contains("patroni_failsafe_mode_is_active{scope=\"pg-test\",name=\"pg-test-1\"} 0\n");
    }

    /** As one that follows pg-test-2, on whose address it streams. */
    private static Snapshot follower(long rpoBytes) {
        var usual = replica(true);
        var other = new Member(InstanceId.parse("pg-test-2"), ADDRESS);
        var config = new AgentConfig(
                SELF,
                ADDRESS,
                "/base",
                Optional.empty(),
                List.of(),
                CONFIG.lease(),
                ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), rpoBytes),
                List.of(new Member(SELF, new NodeAddress("10.10.10.12")), other),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
        return new Snapshot(
                usual.report(),
                config,
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.of(other.instance()),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
    }

    @Test
    void whoseAcknowledgementsCountIsSynchronous() {
        for (var path : List.of("/sync", "/quorum", "/read-only-sync")) {
            assertThat(status(path, follower(0))).as(path).isEqualTo(200);
            assertThat(status(path, follower(1))).as(path).isEqualTo(503);
        }
        assertThat(status("/async", follower(0))).isEqualTo(503);
        assertThat(status("/async", follower(1))).isEqualTo(200);
        assertThat(status("/sync", leader())).isEqualTo(503);
    }

    @Test
    void aFollowerSaysWhoLeads() throws Exception {
        var body = new ObjectMapper()
                .readTree(Answers.of("/cluster", new TreeMap<>(), follower(1), NOBODY, NOW, true)
                        .body());
        assertThat(body.at("/members/0/role").asText()).isEqualTo("replica");
        assertThat(body.at("/members/1/role").asText()).isEqualTo("leader");
        assertThat(body.at("/members/1/state").asText()).isEqualTo("running");
    }

    @Test
    void theClusterIsWhatTheLeaderSees() throws Exception {
        var body = new ObjectMapper()
                .readTree(Answers.of("/cluster", new TreeMap<>(), leader(), NOBODY, NOW, true)
                        .body());
        assertThat(body.at("/members/0/role").asText()).isEqualTo("leader");
        assertThat(body.at("/members/1/role").asText()).isEqualTo("replica");
        assertThat(body.at("/members/1/state").asText()).isEqualTo("streaming");
        assertThat(body.at("/members/1/lag").asLong()).isEqualTo(200);
    }

    @Test
    void aFollowerKnowsOfTheOthersWhatTheyShowInEtcd() throws Exception {
        var keys = new TreeMap<>(Map.of(
                "leader",
                "pg-test-2",
                "members/pg-test-2",
                "{\"state\":\"running\",\"role\":\"primary\",\"xlog_location\":5700,\"timeline\":2,\"tags\":{}}"));
        var body = new ObjectMapper()
                .readTree(
                        Answers.of("/cluster", new TreeMap<>(), follower(0), lookups(keys, Optional.empty()), NOW, true)
                                .body());
        assertThat(body.get("members").toString())
                .isEqualTo(
                        "[{\"name\":\"pg-test-1\",\"role\":\"sync_standby\",\"quorum_standby\":true,\"state\":\"streaming\","
                                + "\"api_url\":\"http://10.10.10.12:8008/patroni\",\"host\":\"10.10.10.12\",\"port\":5432,"
                                + "\"timeline\":2,\"lag\":700,\"lsn\":\"0/1388\",\"receive_lag\":700,\"receive_lsn\":\"0/1388\",\"replay_lag\":1700,\"replay_lsn\":\"0/FA0\"},"
                                + "{\"name\":\"pg-test-2\",\"role\":\"leader\",\"state\":\"running\","
                                + "\"api_url\":\"http://10.10.10.11:8008/patroni\",\"host\":\"10.10.10.11\",\"port\":5432,"
                                + "\"timeline\":2}]");
    }

    @Test
    void thatNoFailoverIsDecidedIsToldWhereverPatroniTellsIt() {
        var usual = leader();
        var config = usual.config();
        var paused = new AgentConfig(
                        config.instance(),
                        config.address(),
                        config.baseDirectory(),
                        config.binDirectory(),
                        config.etcdEndpoints(),
                        config.lease(),
                        config.settings(),
                        config.members(),
                        config.postgresPassword(),
                        config.replicationPassword(),
                        config.rolePasswords())
                .with()
                .backupSecrets(config.backupSecrets())
                .baselines(config.baselines())
                .former(config.former())
                .paused(Optional.of(true))
                .build();
        var seen = new Snapshot(
                usual.report(),
                paused,
                usual.writeDeadlineNanos(),
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                NOW,
                JsonNodeFactory.instance.arrayNode(),
                0);
        for (var path : List.of("/patroni", "/cluster", "/config")) {
            assertThat(Answers.of(path, new TreeMap<>(), seen, NOBODY, NOW, true)
                            .body())
                    .contains("\"pause\":true");
            assertThat(Answers.of(path, new TreeMap<>(), usual, NOBODY, NOW, true)
                            .body())
                    .doesNotContain("pause\":true");
        }
        assertThat(Answers.of("/metrics", new TreeMap<>(), seen, NOBODY, NOW, true)
                        .body())
                .contains("patroni_is_paused{scope=\"pg-test\",name=\"pg-test-1\"} 1\n");
        assertThat(PatroniKeys.member(seen.report(), paused)).contains("\"pause\":true");
    }

    @Test
    void sinceWhenPostgresqlRunsIsLookedUp() throws Exception {
        var lookups = lookups(new TreeMap<>(), Optional.of(Instant.EPOCH.plusSeconds(7)));
        assertThat(Answers.of("/metrics", new TreeMap<>(), leader(), lookups, NOW, true)
                        .body())
                .contains("patroni_postmaster_start_time{scope=\"pg-test\",name=\"pg-test-1\"} 7\n");
        assertThat(new ObjectMapper()
                        .readTree(Answers.of("/patroni", new TreeMap<>(), leader(), lookups, NOW, true)
                                .body())
                        .get("postmaster_start_time")
                        .asText())
                .isEqualTo("1970-01-01 00:00:07.000000+00:00");
    }

    @Test
    void metricsCarryPatronisNamesAndOurLabels() {
        var text = Answers.of("/metrics", new TreeMap<>(), leader(), NOBODY, NOW, true)
                .body();
        assertThat(text)
                .contains("patroni_primary{scope=\"pg-test\",name=\"pg-test-1\"} 1\n")
                .contains("patroni_postgres_running{scope=\"pg-test\",name=\"pg-test-1\"} 1\n")
                .contains("patroni_xlog_location{scope=\"pg-test\",name=\"pg-test-1\"} 5000\n")
                .contains("patroni_postgres_timeline{scope=\"pg-test\",name=\"pg-test-1\"} 2\n");
        for (var line : text.lines().filter(line -> !line.startsWith("#")).toList()) {
            assertThat(line).matches("patroni_[a-z_]+\\{scope=\"pg-test\",name=\"pg-test-1\"} -?[0-9]+");
        }
    }

    @Test
    void theKeysInEtcdAreLikePatronis() throws Exception {
        var mapper = new ObjectMapper();
        var member = mapper.readTree(PatroniKeys.member(leader().report(), CONFIG));
        assertThat(member.get("conn_url").asText()).isEqualTo("postgres://10.10.10.11:5432/postgres");
        assertThat(member.get("api_url").asText()).isEqualTo("http://10.10.10.11:8008/patroni");
        assertThat(member.get("state").asText()).isEqualTo("running");
        assertThat(member.get("role").asText()).isEqualTo("primary");
        assertThat(member.get("xlog_location").asLong()).isEqualTo(5000);
        var keys = PatroniKeys.cluster(leader().report(), CONFIG, JsonNodeFactory.instance.arrayNode());
        assertThat(keys).containsOnlyKeys("config", "initialize", "status");
        assertThat(keys.get("initialize")).isEqualTo("7268616322854375442");
        assertThat(keys.get("status")).isEqualTo("{\"optime\":5000,\"slots\":{\"pg_test_2\":4900}}");
        assertThat(mapper.readTree(keys.get("config"))
                        .get("maximum_lag_on_failover")
                        .asLong())
                .isEqualTo(1_048_576);
    }

    @Test
    void answersOverHttpWithOrWithoutABody() throws Exception {
        try (var server = RestServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        NoHttps.configured(),
                        () -> Optional.of(leader()),
                        NOBODY,
                        () -> NOW);
                var client = HttpClient.newHttpClient()) {
            var get = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/primary?lag=1"))
                    .build();
            assertThat(client.send(get, HttpResponse.BodyHandlers.ofString()))
                    .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(200))
                    .satisfies(answer -> assertThat(answer.body()).contains("\"role\":\"primary\""));
            for (var method : List.of("HEAD", "OPTIONS")) {
                var request = HttpRequest.newBuilder(get.uri())
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build();
                assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()))
                        .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(200))
                        .satisfies(answer -> assertThat(answer.body()).isEmpty());
            }
            var post = HttpRequest.newBuilder(get.uri())
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()))
                    .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(405))
                    .satisfies(answer ->
                            assertThat(answer.headers().firstValue("Allow")).contains("GET, HEAD, OPTIONS"));
        }
    }
}
