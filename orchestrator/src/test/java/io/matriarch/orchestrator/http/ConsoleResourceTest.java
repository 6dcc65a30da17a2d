package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.wire.InstanceBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.SlotReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's files, of which the test resources have stand-ins, and the routes that were added for it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleResourceTest {

    private static final String[] TOKEN = {"Authorization", "Bearer a-long-enough-token"};

    private TestApi api;

    @BeforeAll
    void start() throws Exception {
        api = TestApi.withToken("a-long-enough-token");
    }

    @AfterAll
    void stop() {
        api.close();
    }

    @Test
    void servesThePageWithoutATokenUnderAStrictPolicy() throws Exception {
        var page = api.get("/ui/");

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.response().body()).contains("Test console");
        assertThat(page.header("Content-Type")).isEqualTo("text/html; charset=UTF-8");
        assertThat(page.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(page.header("Content-Security-Policy"))
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe", "*");
    }

    @Test
    void addsTheTrailingSlash() throws Exception {
        var reply = api.get("/ui");

        assertThat(reply.status()).isEqualTo(302);
        assertThat(reply.header("Location")).isEqualTo("ui/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ui/other.txt", "/ui/..%2Fhttp%2Fopenapi.json", "/ui/console.js"})
    void servesNoOtherOrMissingResource(String path) throws Exception {
        assertThat(api.get(path).status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/clusters/pg-test/history", "/v1/clusters/pg-test/instances"})
    void dataNeedsAToken(String path) throws Exception {
        assertThat(api.get(path).status()).isEqualTo(401);
    }

    @Test
    void listsAStretchOfEventsAsSentences() throws Exception {
        var lines =
                api.get("/v1/clusters/pg-test/history?from=3&limit=2", TOKEN).json();

        assertThat(lines).extracting(line -> line.path("sequence").asInt()).containsExactly(3, 4);
        assertThat(lines.get(0).has("operation")).isFalse();
        assertThat(lines.get(1).path("type").asText()).isEqualTo("bootstrap-started");
        assertThat(lines.get(1).path("operation").asText()).isEqualTo("op-bootstrap");
        assertThat(lines.get(1).path("text").asText()).contains("pg-test-1");
    }

    @Test
    void tellsAnInstanceWithoutAReportFromOneWithNothingPending() throws Exception {
        var report = new ParameterReport(
                        Optional.empty(), new TreeMap<>(Map.of("max_connections", "100")), List.of(), new TreeMap<>())
                .with(new SlotReport(List.of("a"), new TreeMap<>(Map.of("b", "behind")), List.of("c is lost"), false));
        var state = api.clusters.at(TestApi.CLUSTER, Long.MAX_VALUE).state();
        var view = new ClusterView(state, 5, List.of()).withParameters(new TreeMap<>(Map.of(TestApi.TWO, report)));

        JsonNode json = WireJson.lenient().valueToTree(InstanceBody.all(view));

        assertThat(json).isEqualTo(WireJson.lenient().readTree("""
                [{"instance": "pg-test-1", "reported": false, "pending_restart": [], "slots": [], "slot_warnings": []},
                 {"instance": "pg-test-2", "reported": true,
                  "pending_restart": [{"parameter": "max_connections", "value": "100"}],
                  "slots": [{"name": "a", "ready": true}, {"name": "b", "ready": false, "reason": "behind"}],
                  "slot_warnings": ["c is lost"]}]
                """));
    }
}
