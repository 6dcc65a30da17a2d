package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.OperationStatus;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code operations} and {@code abort}, against the real HTTP server and the real decisions. */
@Timeout(60)
final class OperationCommandsTest {

    private static final String ADMIN = "the-configured-token";

    private final TestApi api = TestApi.withToken(ADMIN);
    private final ModelCluster cluster = ModelCluster.managed(true);

    private record Result(int exitCode, String out, String err) {}

    OperationCommandsTest() throws Exception {}

    @AfterEach
    void stop() {
        api.close();
    }

    private void serve() {
        api.clusters.pretend(cluster.state());
        api.clusters.observe(cluster.live());
        api.clusters.react((name, command) -> switch (cluster.send(command)) {
            case Decision.Accepted(var operation, var events) ->
                api.clusters.accepted(name, operation.orElse(null), events.toArray(ClusterEvent[]::new));
            case Decision.Refused(var refusal) -> FakeClusters.refused(refusal);
        });
    }

    @Test
    void anOperatorAbortsABackupButNotARotation() throws Exception {
        cluster.commanded(new ClusterCommand.Backup(BackupType.FULL)).commanded(new ClusterCommand.Rotate());
        serve();
        var operator = api.post(
                        "/v1/tokens", "{\"name\":\"op\",\"role\":\"operator\"}", "Authorization", "Bearer " + ADMIN)
                .json()
                .path("token")
                .asText();

        assertThat(matriarch(operator, "operations").out())
                .contains("full backup of pg-test-1", "distributing", "matriarch abort pg-test op-");
        assertThat(matriarch(operator, "abort", "pg-test").err())
                .contains("name exactly one", "(backup)", "(rotation)");
        assertThat(matriarch(operator, "abort", "pg-test", "rotation").err()).contains("requires the role admin");
        assertThat(matriarch(operator, "abort", "pg-test", "backup").exitCode()).isZero();
        assertThat(cluster.operations()).extracting(OperationStatus::kind).containsExactly("rotation");
    }

    @Test
    void anAbortSucceedsWhenTheOperationHasEndedAsFailed() throws Exception {
        cluster.commanded(new ClusterCommand.UpgradeMajor(
                new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE)));
        serve();

        var result = matriarch(ADMIN, "abort", "pg-test", "--output", "json");

        assertThat(new ObjectMapper().readTree(result.out()).path("status").asText())
                .isEqualTo("completed");
        assertThat(cluster.operations()).isEmpty();
    }

    @Test
    void anOverdueWaitHasAMetricAndAnExitThatNeedsForce() throws Exception {
        cluster.lose(1).lose(2).runFor(Duration.ofMinutes(1));
        serve();

        var shown = new ObjectMapper()
                .readTree(matriarch(ADMIN, "operations", "pg-test", "--output", "json")
                        .out())
                .path("operations")
                .path(0);

        assertThat(shown.path("overdue").asBoolean()).isTrue();
        assertThat(shown.at("/exits/0/command").asText()).isEqualTo("matriarch abort pg-test pending-failover --force");
        assertThat(matriarch(ADMIN, "abort", "pg-test").err())
                .contains("--force", "these hosts are off: pg-test-1, pg-test-2");
        assertThat(api.get("/metrics", "Authorization", "Bearer " + ADMIN)
                        .response()
                        .body())
                .contains("matriarch_operation_overdue{cls=\"pg-test\",kind=\"pending-failover\"} 1");
    }

    private Result matriarch(String token, String... args) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString(), "MATRIARCH_TOKEN", token);
        var exitCode = Main.run(
                new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), Pause.real()),
                args);
        return new Result(exitCode, out.toString(), err.toString());
    }
}
