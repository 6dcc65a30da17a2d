package io.matriarch.orchestrator.upgrade;

import static io.matriarch.orchestrator.http.DecidingApi.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.DecidingApi;
import org.junit.jupiter.api.Test;

final class MajorUpgradeResourceTest {

    @Test
    void thePlanNamesTheStandbyClustersThatWouldBeLeftBehind() throws Exception {
        try (var api = new DecidingApi()) {
            api.apply(
                    cluster("main", "10.0.0.1", "")
                            + cluster("copy", "10.0.0.2", "pg_upstream: 10.0.0.1")
                            + cluster("other", "10.0.0.3", ""),
                    202);

            var reply = api.server.post("/v1/clusters/main/major-upgrade", "{\"to\": 18, \"dryRun\": true}");

            assertThat(reply.json().path("warning").asText())
                    .startsWith("the standby cluster copy cannot follow")
                    .doesNotContain("other");
        }
    }
}
