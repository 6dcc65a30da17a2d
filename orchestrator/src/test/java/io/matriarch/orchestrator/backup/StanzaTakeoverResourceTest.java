package io.matriarch.orchestrator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StanzaTakeoverResourceTest {

    private static final String PATH = "/v1/clusters/pg-test/take-over";

    @Test
    void nothingIsTakenOverUnreadAndTheCommandHasTheAgeOfTheWal() throws Exception {
        try (var api = TestApi.start()) {
            var from = TestApi.START.minus(Duration.ofDays(2));
            api.clusters.react((cluster, _) -> api.clusters.accepted(cluster, new OperationId("op-1")));
            api.clusters.backedUp(TestApi.TWO, from);
            assertThat(api.post(PATH, "{}").response().body()).contains("its primary cannot read a repository");

            api.clusters.backedUp(TestApi.ONE, from);
            var newest = "at " + from.plus(Duration.ofDays(1));
            assertThat(api.get(PATH + "/plan").response().body()).contains(newest, "backup 20260102-010000F");
            assertThat(api.clusters.commands()).isEmpty();

            assertThat(api.post(PATH, "{}").status()).isEqualTo(202);
            assertThat(api.clusters.commands())
                    .singleElement()
                    .isInstanceOfSatisfying(
                            ClusterCommand.Backup.class,
                            command -> assertThat(command.takeover().orElseThrow())
                                    .contains("the newest WAL in repo1 was archived", newest));
        }
    }
}
