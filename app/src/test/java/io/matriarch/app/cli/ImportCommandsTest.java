package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code import} and the rollback of a reversible upgrade, against the real HTTP server and the real decisions. */
@Timeout(60)
final class ImportCommandsTest {

    private static final String FROM = "postgresql://app@db.test/shop";

    private final TestApi api = TestApi.start();
    private final ModelCluster cluster = ModelCluster.managed(true);

    private record Result(int exitCode, String out, String err) {}

    /** Each command has run to its end by the time it is answered. */
    ImportCommandsTest() throws Exception {
        api.clusters.react((name, command) -> switch (cluster.send(command)) {
            case Decision.Accepted(var operation, var events) -> {
                var answer = api.clusters.accepted(name, operation.orElse(null), events.toArray(ClusterEvent[]::new));
                var known = cluster.journal().size();
                cluster.runFor(Duration.ofMinutes(1));
                api.clusters.append(name, cluster.journal().stream().skip(known).toArray(ClusterEvent[]::new));
                yield answer;
            }
            case Decision.Refused(var refusal) -> FakeClusters.refused(refusal);
        });
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private Secret storedPassword() {
        return api.secrets
                .get(
                        TestApi.CLUSTER,
                        cluster.state().runningImports().getLast().plan().secret())
                .orElseThrow();
    }

    @Test
    void anImportIsStartedVerifiedSwitchedAndFinished() {
        var started = matriarch("import", "start", "pg-test", "--from", FROM);

        assertThat(started.exitCode()).as(started.err()).isZero();
        assertThat(started.out() + started.err()).doesNotContain("Sesame");
        assertThat(storedPassword()).isEqualTo(new Secret("Sesame"));
        assertThat(List.of("verify", "switch", "finish"))
                .allSatisfy(action -> assertThat(
                                matriarch("import", action, "pg-test").exitCode())
                        .isZero());
        assertThat(matriarch("import", "status", "pg-test").out()).contains("pg-test imports no database");
    }

    @Test
    void aDryRunListsItsObstaclesWithTheirSql() {
        var obstacle = LinkFinding.obstacle("public.log has no key", "ALTER TABLE public.log REPLICA IDENTITY FULL");
        cluster.linking(order -> ModelLinks.report(
                order, new LinkReport.Result(false, "1 obstacle", List.of(obstacle), Optional.empty())));

        var result = matriarch("import", "start", "pg-test", "--from", FROM, "--dry-run");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out() + result.err()).contains("obstacle: public.log has no key", "REPLICA IDENTITY FULL;");
    }

    @Test
    void aFailedSwitchExitsWith1AndAnAbortWith0() {
        cluster.commanded(ModelLinks.START).runFor(Duration.ofMinutes(1)).linking(ModelLinks.failingIn(LinkStep.FENCE));

        var failed = matriarch("import", "switch", "pg-test");

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err()).contains("the source is open again");
        assertThat(matriarch("import", "abort", "pg-test").exitCode()).isZero();
    }

    @Test
    void thePasswordIsTheFirstLineOfItsFileWithoutAByteOrderMark(@TempDir Path directory) throws Exception {
        var texts = List.of(" ö pen", "\uFEFF ö pen\r\n", " ö pen\nsecond line\n");
        for (var i = 0; i < texts.size(); i++) {
            var file = Files.writeString(directory.resolve("password"), texts.get(i));

            matriarch("import", "start", "pg-test", "--from", FROM + i, "--password-file", file.toString());

            assertThat(cluster.state().runningImports()).hasSize(i + 1);
            assertThat(storedPassword()).isEqualTo(new Secret(" ö pen"));
        }
    }

    @Test
    void anUnusablePasswordIsNotSent(@TempDir Path directory) throws Exception {
        var files = List.of(
                directory,
                directory.resolve("absent"),
                Files.writeString(directory.resolve("blank"), "\nSesame"),
                Files.writeString(directory.resolve("wide"), "Sesame", StandardCharsets.UTF_16));
        for (var file : files) {
            var result = matriarch("import", "start", "pg-test", "--from", FROM, "--password-file", file.toString());

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("password file " + file).doesNotContain("Sesame");
        }
        var inUrl = matriarch("import", "start", "pg-test", "--from", "postgresql://app:Sesame@db.test/shop");
        assertThat(inUrl.exitCode()).isEqualTo(2);
        assertThat(inUrl.err()).contains("must not contain a password").doesNotContain("Sesame");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void theStatusShowsTheFiguresAndWhatBlocksASwitch() throws Exception {
        cluster.commanded(ModelLinks.START).runFor(Duration.ofMinutes(1));
        cluster.linking(ModelLinks.showing(ModelLinks.FOLLOWING.withBroken(Optional.of("a new table"))))
                .runFor(Duration.ofSeconds(2));

        assertThat(matriarch("import", "status", "pg-test").out())
                .containsPattern("shop +db.test:5432 +following +12/12 +2.0 MB +3.0 MB +64 B +16 MB +yes")
                .contains("shop: a switch is blocked: a new table");
        var json = new ObjectMapper()
                .readTree(matriarch("import", "status", "pg-test", "--output", "json")
                        .out());
        assertThat(Stream.of("database", "phase", "lagBytes", "broken")
                        .map(name -> json.path(0).path(name).asText()))
                .containsExactly("shop", "following", "64", "a new table");
    }

    @Test
    void forceGoesOnlyWithRollback() {
        assertThat(matriarch("upgrade", "pg-test", "--finish", "--force").err())
                .contains("--force goes with --rollback");
        assertThat(matriarch("upgrade", "pg-test", "--to", "18", "--force").err())
                .contains("--force goes with --rollback");
        assertThat(matriarch("upgrade", "pg-test", "--force").exitCode()).isEqualTo(2);
        assertThat(matriarch("upgrade", "pg-test", "--rollback", "--reversible").exitCode())
                .isEqualTo(2);
        assertThat(matriarch("upgrade", "pg-test", "--rollback", "--force").err())
                .contains("confirm with --yes");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void aRollbackThatLosesNothingNeedsNoConsent() {
        var upgraded = matriarch("upgrade", "pg-test", "--to", "18", "--reversible");
        assertThat(upgraded.exitCode()).as(upgraded.err()).isZero();

        var result = matriarch("upgrade", "pg-test", "--rollback");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(api.clusters.commands())
                .endsWith(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false)));
    }

    private Result matriarch(String... args) {
        api.clusters.pretend(cluster.state());
        api.clusters.observe(cluster.live());
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString(), "PGPASSWORD", "Sesame");
        var exitCode = Main.run(
                new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), Pause.real()),
                args);
        return new Result(exitCode, out.toString(), err.toString());
    }
}
