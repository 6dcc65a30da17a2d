package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Terminal;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.protocol.event.ClusterEvent;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans, questions and scripts, from the command line through the HTTP API to the real deciders. */
final class ConsentTest {

    private final TestApi api = TestApi.empty();
    private final Scene scene = Scene.aQuorumCluster();
    private final List<String> carriedOut = new ArrayList<>();

    private record Result(int exitCode, String out, String err) {}

    ConsentTest() throws Exception {
        api.clusters.append(Scene.CLUSTER, Scene.historyOfAHealthyCluster().toArray(ClusterEvent[]::new));
        api.clusters.reactToRequests((_, request) -> {
            var planned =
                    PlannedDecision.of(DecisionContext.preview(scene.state(), scene.observed(), scene.now()), request);
            if (!request.dryRun() && planned.decision() instanceof Decision.Accepted) {
                carriedOut.add(request.command().word());
            }
            return CompletableFuture.completedStage(planned.preview(0));
        });
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private Result run(String line, Terminal terminal) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString());
        var shell =
                new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), _ -> {}, terminal);
        return new Result(Main.run(shell, line.split(" ", -1)), out.toString(), err.toString());
    }

    private Result typed(String line, Supplier<String> answer) {
        return run(line, () -> Optional.of(answer));
    }

    private static String neverAsked() {
        throw new AssertionError("it has asked");
    }

    @Test
    void aWholeClusterIsRemovedOnlyForItsName() {
        for (var answer : List.of("", "no", "yes")) {
            var result = typed("remove pg-test", () -> answer);
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.out()).contains("stops the whole cluster pg-test", "type the cluster's name");
        }
        assertThat(carriedOut).isEmpty();

        assertThat(typed("remove pg-test --delete-data", () -> "pg-test").exitCode())
                .isZero();
        assertThat(carriedOut).containsExactly("remove");
    }

    @Test
    void aScriptIsWarnedAndNotAsked() {
        var result = run("remove pg-test", Terminal.NONE);

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("warning: stops the whole cluster pg-test");
        assertThat(run("remove pg-test --delete-data", Terminal.NONE).exitCode())
                .isEqualTo(2);
        assertThat(carriedOut).containsExactly("remove");
    }

    @Test
    void yesAndAHarmlessPlanSkipTheQuestion() {
        assertThat(typed("reinit pg-test pg-test-2 --yes", ConsentTest::neverAsked)
                        .exitCode())
                .isZero();
        assertThat(typed("switchover pg-test", ConsentTest::neverAsked).exitCode())
                .isZero();
        assertThat(carriedOut).containsExactly("reinit", "switchover");
    }

    @Test
    void aPlanThatWorsensDuringTheQuestionIsRefused() {
        var result = typed("reinit pg-test pg-test-3", () -> {
            scene.hostVanishes(2);
            return "y";
        });

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("has become worse", "commits wait");
        assertThat(carriedOut).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remove pg-test --delete-data",
                "remove pg-test pg-test-2",
                "reinit pg-test pg-test-2",
                "restart pg-test pg-test-1",
                "pause pg-test --hands-off",
                "switchover pg-test --candidate pg-test-2 --accept-differences",
                "host drain pg-test-2",
                "host maintain pg-test-2 --reboot",
                "host replace pg-test-2 10.9.9.9"
            })
    void aDryRunShowsThePlanInTextAndJsonAndChangesNothing(String command) throws Exception {
        var text = typed(command + " --dry-run", ConsentTest::neverAsked);
        var json = run(command + " --dry-run --output json", Terminal.NONE);

        assertThat(text.out()).as(text.err()).contains("step:", "clients:", "afterwards:", "destroys:");
        var plan = new ObjectMapper().readTree(json.out()).path("plans").path(0);
        assertThat(text.out()).contains(plan.path("steps").get(0).asText());
        assertThat(carriedOut).isEmpty();
    }

    @Test
    void everyCommandHasItsGroupInTheHelp() {
        assertThat(Commands.help(Commands.all().getFirst()))
                .contains("Change the primary:")
                .doesNotContain("Other commands");
    }
}
