package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.orchestrator.http.TestApi.Reply;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named tokens, on two servers that share them. Each test has tokens of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class TokensTest {

    private static final String AUTHORIZATION = "Authorization";
    private static final String ADMIN = "Bearer the-configured-token";
    private static final ClusterName OTHER = new ClusterName("pg-other");

    private final TestApi api = TestApi.withToken("the-configured-token");

    /** It requires no token. */
    private final TestApi peer = api.peer();

    TokensTest() throws Exception {
        api.clusters.append(OTHER, new ClusterRegistered(OTHER, ClusterSettings.defaults(), TestApi.START));
        api.clusters.react((cluster, _) -> api.clusters.accepted(cluster, null, new ClusterPaused(TestApi.START)));
    }

    @AfterAll
    void stop() {
        peer.close();
        api.close();
    }

    @Test
    void aTokenWorksOnEveryServerUntilItIsRevokedAndThenItsStreamsEnd() throws Exception {
        var alice = create("alice", "");
        assertThat(peer.get("/v1/whoami", AUTHORIZATION, alice).json().toString())
                .startsWith(
                        "{\"name\":\"alice\",\"role\":\"viewer\",\"expires\":\"2026-04-01T00:00:00Z\",\"tokenRequired\":false");
        assertThat(post("/v1/tokens", "{\"name\":\"alice\"}").code()).isEqualTo("token-exists");

        try (var events = open(peer, "/v1/clusters/pg-test/events/stream", alice)) {
            assertThat(api.delete("/v1/tokens/alice", AUTHORIZATION, ADMIN)
                            .json()
                            .path("state")
                            .asText())
                    .isEqualTo("revoked");

            assertThat(peer.get("/v1/clusters", AUTHORIZATION, alice).code()).isEqualTo("token-revoked");
            assertThat(events.readAllBytes()).isNotEmpty();
        }
        assertThat(peer.get("/v1/clusters", AUTHORIZATION, create("alice", "")).status())
                .isEqualTo(200);
        assertThat(peer.get("/v1/clusters", AUTHORIZATION, alice).code()).isEqualTo("unauthorized");
    }

    @Test
    void theDownloadOfATokenThatExpiresIsAborted() throws Exception {
        var bob = create("bob", ",\"role\":\"admin\",\"expiresInSeconds\":60");
        api.journal = out -> {
            while (true) {
                out.write(new byte[1 << 16]);
            }
        };
        try (var backup = open(api, "/v1/journal/backup", bob)) {
            api.now = TestApi.START.plus(Duration.ofSeconds(60));

            assertThat(api.get("/v1/clusters", AUTHORIZATION, bob)
                            .json()
                            .path("detail")
                            .asText())
                    .startsWith("token bob expired at 2026-01-01T00:01:00Z");
            assertThatThrownBy(() -> backup.transferTo(OutputStream.nullOutputStream()))
                    .isInstanceOf(IOException.class);
        } finally {
            api.now = TestApi.START;
        }
    }

    @Test
    void neitherTheStoreNorTheListNorAnIdempotencyKeyKeepsTheToken() throws Exception {
        var created = api.post("/v1/tokens", "{\"name\":\"carol\"}", AUTHORIZATION, ADMIN, "Idempotency-Key", "k");
        var token = created.json().path("token").asText();

        assertThat(token).matches("mtr_[0-9a-f]{64}");
        assertThat(created.header("Cache-Control")).isEqualTo("no-store");
        assertThat(api.tokens.list().toString()).contains("carol").doesNotContain(token.substring(4));
        assertThat(api.get("/v1/tokens", AUTHORIZATION, ADMIN).response().body())
                .doesNotContain("mtr_", "hash");
        assertThat(api.post("/v1/tokens", "{\"name\":\"carol\"}", AUTHORIZATION, ADMIN, "Idempotency-Key", "k")
                        .code())
                .isEqualTo("token-exists");
        assertThat(api.delete("/v1/tokens/" + token, AUTHORIZATION, ADMIN)
                        .response()
                        .body())
                .contains("invalid-name")
                .doesNotContain(token);
    }

    @Test
    void listsAndMetricsShowOnlyTheTokensClusters() throws Exception {
        var dave = create("dave", ",\"clusters\":[\"pg-other\"]");

        assertThat(api.get("/v1/clusters", AUTHORIZATION, dave).json().findValuesAsText("name"))
                .containsExactly("pg-other");
        assertThat(api.get("/metrics", AUTHORIZATION, dave).response().body())
                .contains("matriarch_epoch{cls=\"pg-other\"}")
                .doesNotContain("pg-test", "\nmatriarch_clusters ");
        assertThat(api.get("/v1/clusters/pg-none", AUTHORIZATION, dave).code()).isEqualTo("forbidden");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a | 10.0.0.9: {pg_seq: 1, pg_role: primary}                        | 200
            b | 10.0.0.2: {pg_seq: 1, pg_role: primary}                        | 403
            c | 10.0.0.9: {pg_seq: 1, pg_role: primary, pg_upstream: 10.0.0.1} | 403
            """)
    void anAdminOfOneClusterCannotUseOrCopyAnother(String name, String host, int status) throws Exception {
        var erin = create("erin-" + name, ",\"role\":\"admin\",\"clusters\":[\"pg-new\"]");
        var inventory = "all: {children: {pg-new: {hosts: {%s}, vars: {pg_cluster: pg-new}}}}".formatted(host);

        var reply = api.post(
                "/v1/apply",
                "{\"file\":\"i.yml\",\"dryRun\":true,\"text\":\"%s\"}".formatted(inventory),
                AUTHORIZATION,
                erin);

        assertThat(reply.status()).as(reply.response().body()).isEqualTo(status);
        assertThat(reply.response().body()).doesNotContain("pg-test");
    }

    @Test
    void callersDoNotShareIdempotencyKeys() throws Exception {
        var frank = create("frank", ",\"role\":\"operator\"");
        var grace = create("grace", ",\"role\":\"operator\"");
        var path = "/v1/clusters/pg-test/pause?reason=caf%C3%A9+%26+more";

        var first = api.post(path, "", AUTHORIZATION, frank, "Idempotency-Key", "same")
                .json();
        var second = api.post(path, "", AUTHORIZATION, grace, "Idempotency-Key", "same")
                .json();

        assertThat(first.at("/events/0").toString())
                .endsWith("\"caller\":\"frank\",\"callerAddress\":\"127.0.0.1\",\"callerReason\":\"café & more\"}");
        assertThat(second.at("/events/0/caller").asText()).isEqualTo("grace");
        assertThat(peer.post(path, "", AUTHORIZATION, frank, "Idempotency-Key", "same")
                        .json())
                .isEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource({"''", "+", "a%0Ab", "%1B%5B2J", "a%E2%80%AEb"})
    void aReasonIsOneLineOfText(String reason) throws Exception {
        var commands = api.clusters.commands().size();

        assertThat(post("/v1/clusters/pg-test/pause?reason=" + reason, "").code())
                .isEqualTo("invalid-parameter");
        assertThat(api.clusters.commands()).hasSize(commands);
    }

    @Test
    void theLongestReasonFits() throws Exception {
        var path = "/v1/clusters/pg-test/pause?reason=" + "%F0%9F%90%98".repeat(500);

        assertThat(post(path, "").status()).isEqualTo(200);
        assertThat(post(path + "x", "").code()).isEqualTo("invalid-parameter");
    }

    @Test
    void withoutTheJournalANamedTokenOnlyReadsAndNoTokenIsCalledWrong() throws Exception {
        var heidi = create("heidi", ",\"role\":\"admin\"");
        api.get("/v1/whoami", AUTHORIZATION, heidi);
        api.tokens.unreachable = true;
        try {
            assertThat(api.get("/v1/clusters", AUTHORIZATION, heidi).status()).isEqualTo(200);
            assertThat(api.post("/v1/clusters/pg-test/pause", "", AUTHORIZATION, heidi)
                            .status())
                    .isEqualTo(503);
            assertThat(api.get("/v1/clusters", AUTHORIZATION, "Bearer mtr_" + "0".repeat(64))
                            .status())
                    .isEqualTo(503);
            assertThat(post("/v1/clusters/pg-test/pause", "").status()).isEqualTo(200);
        } finally {
            api.tokens.unreachable = false;
        }
    }

    @Test
    void tokensAreManagedWhileClustersRecover() throws Exception {
        api.ready = false;
        try {
            var judy = create("judy", "");
            assertThat(api.delete("/v1/tokens/judy", AUTHORIZATION, ADMIN).status())
                    .isEqualTo(200);
            assertThat(api.get("/v1/whoami", AUTHORIZATION, judy).code()).isEqualTo("token-revoked");
        } finally {
            api.ready = true;
        }
    }

    @Test
    void aServerWithoutATokenSaysSoAndStillIgnoresOtherTokens() throws Exception {
        assertThat(peer.post("/v1/tokens", "{\"name\":\"ivan\"}")
                        .json()
                        .path("warning")
                        .asText())
                .contains("without a token");
        assertThat(peer.get("/v1/whoami", AUTHORIZATION, "Bearer left-over")
                        .json()
                        .path("name")
                        .asText())
                .isEqualTo("anonymous");
        assertThat(peer.get("/v1/whoami", AUTHORIZATION, "Bearer mtr_cut").status())
                .isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                          | /name
            {"name":"anonymous"}                        | /name
            {"name":"config-token"}                     | /name
            {"name":"a b"}                              | /name
            {"name":"x","role":"root"}                  | /role
            {"name":"x","clusters":[]}                  | /clusters
            {"name":"x","clusters":[null]}              | /clusters
            {"name":"x","clusters":["a,b"]}             | /clusters
            {"name":"x","expiresInSeconds":0}           | /expiresInSeconds
            {"name":"x","expiresInSeconds":315360001}   | /expiresInSeconds
            """)
    void anInvalidRequestNamesTheField(String body, String field) throws Exception {
        assertThat(post("/v1/tokens", body).json().at("/errors/0/path").asText())
                .isEqualTo(field);
        assertThat(api.tokens.list()).noneMatch(token -> token.name().equals("x"));
    }

    /** Returns the value of the header. */
    private String create(String name, String more) throws Exception {
        var reply = post("/v1/tokens", "{\"name\":\"%s\"%s}".formatted(name, more));
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(201);
        return "Bearer " + reply.json().path("token").asText();
    }

    private Reply post(String path, String body) throws Exception {
        return api.post(path, body, AUTHORIZATION, ADMIN);
    }

    private static InputStream open(TestApi server, String path, String authorization) throws Exception {
        var request = server.request(path).header(AUTHORIZATION, authorization).build();
        var response = HttpClient.newHttpClient().send(request, BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }
}
