package io.matriarch.orchestrator.operation;

import static io.matriarch.orchestrator.http.DecidingApi.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.orchestrator.http.DecidingApi;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AffectedClustersTest {

    private static final String UPGRADE = "{\"to\":18,\"dryRun\":true}";
    private static final String RESTORE = "{\"to\":\"latest\"}";

    private DecidingApi api;

    @BeforeEach
    void start() throws Exception {
        api = new DecidingApi();
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private String token(String name, String... clusters) throws Exception {
        var body = new ObjectMapper()
                .writeValueAsString(Map.of("name", name, "role", "admin", "clusters", List.of(clusters)));
        var reply = api.server.post("/v1/tokens", body);
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(201);
        return "Bearer " + reply.json().path("token").asText();
    }

    private int post(String token, String path, String body) throws Exception {
        return api.server.post(path, body, "Authorization", token).status();
    }

    @Test
    void whatRewindsOrStrandsAStandbyClusterNeedsThatClusterToo() throws Exception {
        api.apply(
                cluster("main", "10.0.0.1", "")
                        + cluster("copy", "10.0.0.2", "pg_upstream: 10.0.0.1")
                        + cluster("other", "10.0.0.3", ""),
                202);
        var narrow = token("narrow", "main", "other");
        var wide = token("wide", "main", "copy");

        assertThat(post(narrow, "/v1/clusters/main/major-upgrade", UPGRADE)).isEqualTo(403);
        assertThat(post(narrow, "/v1/clusters/main/major-upgrade/rollback", "{}"))
                .isEqualTo(403);
        assertThat(post(narrow, "/v1/clusters/main/restore", RESTORE)).isEqualTo(403);
        assertThat(api.server
                        .delete("/v1/clusters/main", "Authorization", narrow)
                        .status())
                .isEqualTo(403);
        assertThat(api.server
                        .post("/v1/clusters/main/rotate", "{}", "Authorization", narrow)
                        .response()
                        .body())
                .contains("a standby cluster streams")
                .doesNotContain("copy");
        assertThat(post(narrow, "/v1/clusters/other/major-upgrade", UPGRADE)).isEqualTo(200);
        assertThat(post(wide, "/v1/clusters/main/major-upgrade", UPGRADE)).isEqualTo(200);
    }

    @Test
    void aCopyFromBackupsNeedsItsSource() throws Exception {
        var inventory = DecidingApi.inventory(
                cluster("copy", "10.0.0.2", "pgbackrest_method: local, pg_pitr: {cluster: main}"));
        var body = new ObjectMapper().writeValueAsString(Map.of("file", "test.yml", "text", inventory, "dryRun", true));

        assertThat(post(token("narrow", "copy"), "/v1/apply", body)).isEqualTo(403);
        assertThat(post(token("wide", "copy", "main"), "/v1/apply", body)).isEqualTo(200);
    }
}
