package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers of pgnode01 in quorum mode. */
class Patroni4AnswersTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-1");
    private static final InstanceId OTHER = InstanceId.parse("pg-test-2");
    private static final PostgresReport PRIMARY = AnswersTest.server(ServerState.RUNNING, ServerRole.PRIMARY, false);
    private static final PostgresReport STANDBY = AnswersTest.server(ServerState.RUNNING, ServerRole.STANDBY, true);

    private PatroniTags tags = new PatroniTags(
            false,
            false,
            false,
            false,
            Optional.of(OTHER),
            Optional.of(0),
            Optional.of(new TreeMap<>(Map.of("rack", "70", "reporting", "false", "text", "true"))),
            Optional.of(new TreeSet<>(List.of("rack", "reporting"))));
    private StandbySet synchronous = new StandbySet(1, new TreeSet<>(List.of(SELF)));

    @ParameterizedTest
    @CsvSource({
        "/read-only?tag_rack=70, 200",
        "/read-only?tag_rack=8, 503",
        "/read-only-sync?tag_rack=8, 503",
        "/health/?tag_reporting=false, 200",
        "/health?tag_site=east, 503",
        "/primary/?tag_rack=8, 200",
        "/, 200"
    })
    void tagsFilterAllChecksButThoseForTheLeader(String request, int status) {
        assertThat(get(request, PRIMARY).status()).isEqualTo(status);
    }

    @Test
    void tagsKeepTheirTypes() {
        assertThat(body("/patroni", PRIMARY))
                .contains("'failover_priority':0,'nofailover':false,'rack':70,'reporting':false,'text':'true'");
    }

    @Test
    void membersAppearUnderTheirPatroniNames() {
        assertThat(body("/patroni", STANDBY)).contains("'name':'pgnode01'", "'replicatefrom':'pgnode02'");
        assertThat(body("/cluster", STANDBY))
                .contains("'name':'pgnode02','role':'leader'", "'replay_lsn':'0/FA0'")
                .doesNotContain("pg-test-");
        assertThat(body("/failsafe", STANDBY)).contains("'pgnode02':'http://10.10.10.11:8008/patroni'");
        assertThat(body("/metrics", STANDBY)
                        .replace("{scope='pg-test',name='pgnode01'}", "")
                        .lines())
                .contains(
                        "patroni_quorum_standby 1",
                        "patroni_postgres_state 5",
                        "patroni_failover_priority 0",
                        "patroni_failsafe_member 1",
                        "patroni_failsafe_mode_enabled 1");
    }

    @Test
    void onlyAStandbyInTheSyncKeyIsSynchronous() {
        assertThat(get("/quorum", STANDBY).status()).isEqualTo(200);
        synchronous = StandbySet.NONE;
        assertThat(get("/quorum", STANDBY).status()).isEqualTo(503);
        assertThat(get("/async", STANDBY).status()).isEqualTo(200);
        assertThat(body("/cluster", STANDBY)).doesNotContain("_standby");
    }

    @Test
    void theConfigHasPatronisNamesForQuorumMode() {
        assertThat(body("/config", PRIMARY))
                .contains("'synchronous_mode':'quorum','synchronous_mode_strict':false,'synchronous_node_count':2");
    }

    @Test
    void aPendingRestartHasItsReason() {
        var pending = new ParameterReport(
                Optional.empty(), new TreeMap<>(Map.of("max_connections", "100")), List.of(), new TreeMap<>());
        assertThat(body("/cluster", PRIMARY.with(pending)))
                .contains("'pending_restart_reason':{'max_connections':{'old_value':'100','new_value':'101'}}");
    }

    @Test
    void onlyANostreamStandbyIsInArchiveRecovery() {
        var cutOff = AnswersTest.server(ServerState.RUNNING, ServerRole.STANDBY, false);
        var check = "/replica?replication_state=in+archive+recovery";
        assertThat(get(check, cutOff).status()).isEqualTo(503);
        tags = new PatroniTags(
                true,
                false,
                true,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new TreeMap<>(Map.of("nostream", "true"))),
                Optional.of(new TreeSet<>(List.of("nostream"))));
        assertThat(get(check, cutOff).status()).isEqualTo(200);
    }

    static AgentConfig config(PatroniTags tags) {
        var address = new NodeAddress("10.10.10.12");
        var settings = ClusterSettings.defaults()
                .withRtoAndRpo(Duration.ofSeconds(30), 0)
                .withParameters(new TreeMap<>(Map.of("max_connections", "101")))
                .withNamed(new TreeMap<>(Map.of("pg_sync_strict", "false", "pg_sync_node_count", "2")));
        return new AgentConfig(
                SELF,
                address,
                "/base",
                Optional.empty(),
                List.of(),
                Timings.of(settings).lease(),
                new MemberNames(new TreeMap<>(Map.of(SELF, "pgnode01", OTHER, "pgnode02"))).declaredIn(settings),
                List.of(
                        new Member(SELF, address)
                                .withTags(Optional.of(new InstanceTags(false, 100, Optional.of(tags)))),
                        new Member(OTHER, new NodeAddress("10.10.10.11"))),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
    }

    private String body(String request, PostgresReport server) {
        return get(request, server).body().replace('"', '\'');
    }

    private Answer get(String request, PostgresReport server) {
        var deadline = Optional.of(1L).filter(_ -> server.isWritable());
        var seen = new Snapshot(
                AnswersTest.snapshot(server, deadline).report(),
                config(tags),
                deadline,
                false,
                false,
                Optional.empty(),
                Optional.of(OTHER),
                0,
                JsonNodeFactory.instance.arrayNode(),
                0);
        var uri = URI.create(request);
        return Answers.of(
                Answers.path(uri),
                RestServer.query(uri.getRawQuery()),
                seen,
                new OnlyTheSyncKey(
                        Optional.of(StandbyRecord.settled(new Epoch(3), synchronous)), Optional.empty(), Instant.EPOCH),
                0,
                true);
    }

    private record OnlyTheSyncKey(Optional<StandbyRecord> synchronous, Optional<Instant> startedAt, Instant now)
            implements Lookups {
        @Override
        public SortedMap<String, String> inEtcd(List<String> names) {
            return new TreeMap<>();
        }

        @Override
        public boolean hasLeader() {
            return false;
        }

        @Override
        public List<ServedCertificate> certificates() {
            return List.of();
        }
    }
}
