package io.matriarch.app.cli;

import static io.matriarch.core.testing.Scene.aCluster;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.explain.KeptDefaults;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.value.NameList;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xml.sax.InputSource;

/** {@code explain}, {@code risk}, {@code sla}, dry runs and the filters of {@code events}, against the real HTTP server. */
@Timeout(60)
class ExplainCommandsTest {

    private static final String MARKUP = "/q/<script>alert(1)</script>\"&";
    private static final ObjectMapper JSON = new ObjectMapper();

    private TestApi api;

    @BeforeEach
    void start() throws Exception {
        api = TestApi.empty();
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private void given(Scene scene) {
        api.clusters.append(Scene.CLUSTER, Failures.journal(scene).toArray(ClusterEvent[]::new));
        api.clusters.observe(LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty()));
        api.setNow(scene.now().plusSeconds(100));
    }

    private void givenAFailover() {
        given(Failures.failover().happened(Failures.rejoined(TestApi.START.plusSeconds(90), MARKUP)));
    }

    @Test
    void explainsTheLastIncidentAndWhatWouldDiffer() {
        givenAFailover();

        assertThat(matriarch("explain", "pg-test", "--what-if", "pg_rpo=64KB").out())
                .startsWith("pg-test, incident 10: failover from pg-test-1 to pg-test-2")
                .contains(
                        "Outage      10.2 s, within pg_rto (30 s)",
                        "pg-test-3  eligible  0/3000000  1   128 kB  0.010 s     has 32 kB less WAL than pg-test-2",
                        "and 11 more in",
                        "refuse instead of promote pg-test-2");
    }

    @Test
    void theHtmlReportKeepsTextAsTextAndLoadsNothing() throws Exception {
        givenAFailover();

        var html = matriarch("explain", "pg-test", "--output", "html").out();

        var page = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(html)));
        assertThat(page.getElementsByTagName("script").getLength()).isZero();
        assertThat(page.getElementsByTagName("code").item(0).getTextContent()).contains(MARKUP);
        assertThat(html).doesNotContain("src=", "href=", "url(");
    }

    @Test
    void everyAnswerIsAsTheOpenApiDocumentSays() throws Exception {
        givenAFailover();
        var components = api.get("/v1/openapi.json").json().path("components");

        for (var line : List.of(
                "Explanation explain pg-test --what-if pg_rpo=64KB",
                "Explanation explain pg-test --what-if pg_rpo=0",
                "Sla sla pg-test",
                "Risk risk pg-test",
                "Preview failover pg-test --force --dry-run")) {
            var words = (line + " --output json").split(" ", -1);
            var schema = JSON.createObjectNode().put("$ref", "#/components/schemas/" + words[0]);
            schema.set("components", components);
            var answer = JSON.readTree(
                    matriarch(Arrays.copyOfRange(words, 1, words.length)).out());
            assertThat(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                            .getSchema(schema.toString())
                            .validate(answer.toString(), InputFormat.JSON))
                    .as(line)
                    .isEmpty();
        }
    }

    @Test
    void seesEventsThatCameAfterTheLastQuestion() throws Exception {
        given(aCluster());
        assertThat(matriarch("explain", "pg-test").out()).startsWith("pg-test has had no incident");

        api.clusters.append(Scene.CLUSTER, Failures.failover().recorded().toArray(ClusterEvent[]::new));

        assertThat(api.get("/v1/clusters/pg-test/incidents").json().findValuesAsText("outcome"))
                .containsExactly("failed-over");
        assertThat(matriarch("sla", "pg-test").out())
                .contains("Availability  89.7800 %", "exceeded in 0 of 1 incidents");
    }

    @Test
    void namesTheValueAndTheRuleOfBadInput() {
        givenAFailover();

        assertThat(matriarch("explain", "pg-test", "--what-if", "pg_rpo=much"))
                .isEqualTo(new Result(
                        2, "", "matriarch: --what-if 'pg_rpo=much': pg_rpo must be a size, such as 65536 or 64KB\n"));
        assertThat(matriarch("explain", "pg-test", "--at", "noon").exitCode()).isEqualTo(2);
        assertThat(matriarch("explain", "pg-test", "--event", "2").err())
                .contains("event 2 is not part of an incident");
        assertThat(matriarch("explain", "pg-none").exitCode()).isEqualTo(1);
        assertThat(matriarch("sla", "pg-test", "--since", "1h", "--until", "2h").err())
                .contains("until must not be before since");
        assertThat(matriarch("events", "pg-test", "--type", "fail").err())
                .contains("--type 'fail'", "failover, handover, host, import, instance");

        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void listsTheSynchronousStandbysAndReportsAPrimaryThatIsAlone() throws Exception {
        var offline = new InstanceSpec(Scene.instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.OFFLINE);
        var scene = Scene.aQuorumCluster().happened(new InstanceAdded(offline, TestApi.START));
        scene.happened(new ClusterReconfigured(
                new SyncPolicy(false, Optional.empty()).declaredIn(scene.state().settings()), TestApi.START));
        given(scene);
        api.clusters.show(
                Scene.CLUSTER,
                TestApi.row(Scene.instance(1), "10.10.10.11", "leader", "running"),
                TestApi.row(Scene.instance(2), "10.10.10.12", "replica", "streaming"),
                TestApi.row(Scene.instance(4), "10.10.10.14", "replica", "streaming"));

        assertThat(matriarch("list").out().lines().map(line -> line.substring(line.lastIndexOf(' ') + 1)))
                .containsExactly("NOTE", "any-1", "sync", "async,offline");
        assertThat(RowBody.awaitSynchronousStandby(rows())).isFalse();

        scene.recorded(StandbyRecord.settled(new Epoch(1), StandbySet.NONE), 9);
        api.clusters.observe(LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty()));

        assertThat(matriarch("list").out()).contains("alone").doesNotContain(" sync");
        assertThat(RowBody.awaitSynchronousStandby(rows())).isTrue();
        assertThat(matriarch("risk", "pg-test").out()).contains("commits without a synchronous standby");
        assertThat(api.get("/metrics").response().body())
                .contains("matriarch_risk_findings{about=\"alone\",cls=\"pg-test\"} 1");
    }

    private List<RowBody> rows() throws Exception {
        return List.of(JsonMapper.builder()
                .findAndAddModules()
                .build()
                .readValue(matriarch("list", "--output", "json").out(), RowBody[].class));
    }

    @Test
    void showsTheRiskAsTextAndAsMetrics() throws Exception {
        var scene = aCluster().happened(new ClusterPaused(TestApi.START));
        given(scene);
        assertThat(api.get("/metrics").response().body())
                .contains(
                        "matriarch_risk_findings{about=\"defaults\",cls=\"pg-test\"} 3",
                        "matriarch_risk_findings{about=\"successor\",cls=\"pg-test\"} 0");
        api.clusters.append(
                Scene.CLUSTER,
                new ClusterReconfigured(KeptDefaults.in(scene.state()).settings(), TestApi.START));
        assertThat(matriarch("risk").out()).containsPattern("pg-test +critical +pg-test-1 +- +- +- +paused");
        assertThat(api.get("/metrics").response().body())
                .contains(
                        "matriarch_risk_failover_possible{cls=\"pg-test\"} 0",
                        "matriarch_risk_findings{about=\"failover\",cls=\"pg-test\"} 1");

        api.clusters.append(Scene.CLUSTER, new ClusterResumed(TestApi.START));

        assertThat(matriarch("risk", "pg-test").out())
                .contains("pg-test: ok", "Successor  pg-test-2 (tied with pg-test-3)", "about 10.3 s");
        assertThat(api.get("/metrics").response().body())
                .contains("matriarch_risk_outage_seconds{cls=\"pg-test\"} 10.3")
                .contains("matriarch_risk_findings{about=\"failover\",cls=\"pg-test\"} 0");
    }

    @Test
    void theLossIsNotNoneBesideUnloggedTables() {
        var unlogged = new NameList(List.of("shop.public.cache"), 3);
        var scene = Scene.aQuorumCluster()
                .withDurability(1, new DurabilityReport(List.of(), 0, NameList.NONE, unlogged, NameList.of("locked")));
        given(scene.happened(
                new ClusterReconfigured(KeptDefaults.in(scene.state()).settings(), TestApi.START)));

        assertThat(matriarch("risk", "pg-test").out())
                .contains(
                        "pg-test: ok",
                        "Data loss  only in unlogged tables",
                        "would be empty: shop.public.cache and 2 more",
                        "not known: locked",
                        "canceled it or lowered synchronous_commit");
        assertThat(matriarch("risk").out()).contains("0 B or more");
    }

    @Test
    void theRiskOfAllClustersHasOnlyThoseOfTheToken() throws Exception {
        try (var guarded = TestApi.withToken("the-configured-token")) {
            for (var cluster : List.of("pg-test", "pg-other")) {
                var request = "{\"name\":\"%1$s\",\"role\":\"viewer\",\"clusters\":[\"%1$s\"]}".formatted(cluster);
                var token = guarded.post("/v1/tokens", request, "Authorization", "Bearer the-configured-token")
                        .json()
                        .path("token")
                        .asText();

                var risks = guarded.get("/v1/risk", "Authorization", "Bearer " + token);

                assertThat(risks.status()).isEqualTo(200);
                assertThat(risks.json()).hasSize(cluster.equals("pg-test") ? 1 : 0);
            }
        }
    }

    @Test
    void aDryRunSendsNoCommand() {
        given(aCluster().hostVanishes(3));

        assertThat(matriarch("switchover", "pg-test", "--dry-run").out())
                .startsWith("dry run: would switch over to pg-test-2")
                .contains("destroys: nothing");
        var refused = matriarch("switchover", "pg-test", "--dry-run", "--candidate", "pg-test-3");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("would be refused", "its agent is unreachable");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void filtersEventsByTimeAndType() throws Exception {
        givenAFailover();

        assertThat(types("--type", "failover", "--type", "leader-suspected", "--until", "2026-01-01T00:00:05Z"))
                .containsExactly("leader-suspected", "failover-deferred");
        assertThat(types("--since", "30s")).containsExactly("instance-joined");
        var page = api.get("/v1/clusters/pg-test/events?type=failover&limit=1").json();
        assertThat(page.path("next").asLong()).isEqualTo(12);
    }

    private List<String> types(String... filters) throws IOException {
        var args = Stream.concat(Stream.of("events", "pg-test", "--output", "json"), Stream.of(filters))
                .toArray(String[]::new);
        var types = new ArrayList<String>();
        for (var line : matriarch(args).out().lines().toList()) {
            types.add(JSON.readTree(line).path("type").asText());
        }
        return types;
    }

    private Result matriarch(String... args) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString());
        var exitCode = Main.run(
                new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), Pause.real()),
                args);
        return new Result(exitCode, out.toString(), err.toString());
    }

    private record Result(int exitCode, String out, String err) {}
}
