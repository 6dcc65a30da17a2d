package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Terminal;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.SampleSessions;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code activity}, through the HTTP API to the real decider, with hosts that answer as the test says. */
@Timeout(60)
final class ActivityCommandTest {

    private static final String ADMIN = "the-configured-token";

    private final TestApi api = TestApi.withToken(ADMIN);
    private final Scene scene = Scene.aQuorumCluster();
    private final List<ClusterEvent> recorded = new CopyOnWriteArrayList<>();
    private volatile List<Session> onPrimary = List.of(SampleSessions.holder(), SampleSessions.waiter());
    private volatile List<Session> onStandby = List.of();

    private record Result(int exitCode, String out, String err) {}

    ActivityCommandTest() throws Exception {
        api.inspector.answers = this::answer;
        api.clusters.reactToRequests((_, request) -> {
            var planned =
                    PlannedDecision.of(DecisionContext.preview(scene.state(), scene.observed(), scene.now()), request);
            if (!request.dryRun() && planned.decision() instanceof Decision.Accepted accepted) {
                assertThat(orders()).hasSameSizeAs(recorded);
                recorded.addAll(accepted.events());
            }
            return CompletableFuture.completedStage(planned.preview(0));
        });
    }

    private Object answer(InstanceId member, Inspection<?> inspection) {
        return SampleSessions.answer(
                inspection, (member.equals(TestApi.ONE) ? onPrimary : onStandby).toArray(Session[]::new));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private List<SessionOrder> orders() {
        return api.inspector.asked.stream()
                .flatMap(asked -> asked instanceof Inspection.End(var order) ? Stream.of(order) : Stream.empty())
                .toList();
    }

    private Result run(String token, Terminal terminal, Pause pause, String options) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString(), "MATRIARCH_TOKEN", token);
        var shell =
                new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), pause, terminal);
        return new Result(
                Main.run(shell, ("activity pg-test " + options).strip().split(" ", -1)),
                out.toString(),
                err.toString());
    }

    private Result run(String token, String options) {
        return run(token, Terminal.NONE, _ -> {}, options);
    }

    private String tokenOf(String role) throws Exception {
        return api.post(
                        "/v1/tokens",
                        "{\"name\":\"%s\",\"role\":\"%1$s\"}".formatted(role),
                        "Authorization",
                        "Bearer " + ADMIN)
                .json()
                .path("token")
                .asText();
    }

    @Test
    void showsTheTreeTheQueuesAndWhatHoldsVacuumBack() {
        assertThat(run(ADMIN, "").out())
                .contains(
                        "pg-test-1 (primary): 2 of 100 connections; 0 running, 1 waiting for a lock, 1 idle in transaction")
                .containsPattern(
                        "4710 +idle in transaction +3 min 20 s +5 min 0 s +app@shop +10.9.9.9:4710 \\(till\\) +update cards")
                .containsPattern("└ 4711 +waits for AccessExclusiveLock on public.cards +9.000 s")
                .containsPattern("6433 +app@shop +transaction +9 +7 +4.000 s")
                .containsPattern("slot feed +1,200");
        assertThat(run(ADMIN, "--statements").out()).containsPattern("2.000 s +4 +500.00 ms .* select \\* from cards");
    }

    @Test
    void onlyAnAdminSeesStatements() throws Exception {
        for (var role : List.of("viewer", "operator")) {
            var token = tokenOf(role);

            assertThat(run(token, "--all --output json").out())
                    .contains("10.9.9.9:4710")
                    .doesNotContain("4111", "alter table");
            assertThat(run(token, "--statements").err()).contains("only to an admin's token");
        }
        assertThat(api.inspector.asked).noneMatch(Inspection.Statements.class::isInstance);
    }

    @Test
    void usersTextCannotControlTheTerminalOrAddALine() {
        var text = "a\033[2J\r\npg-test-9 (primary)\u009b\u202e";
        onPrimary = List.of(SampleSessions.session(1, "active", text)
                .withRole(Optional.of(text))
                .withApplication(Optional.of(text)));

        for (var options : List.of("", "--all", "--terminate 1 --dry-run", "--terminate 1")) {
            var result = run(ADMIN, options);
            assertThat(result.out() + result.err())
                    .contains("a?[2J")
                    .doesNotContain("\033", "\r", "\npg-test-9", "\u009b", "\u202e");
        }
    }

    @Test
    void jsonKeepsUsersTextAndEscapesIt() {
        onPrimary = List.of(SampleSessions.session(1, "active", "\u009b\u202e"));

        assertThat(run(ADMIN, "--output json").out()).contains("\\u009B\\u202E");
    }

    @Test
    void aMemberThatCannotBeReadIsNamedAndTheOthersAreShown() {
        api.inspector.answers =
                (member, asked) -> member.equals(TestApi.TWO) ? "its host is unreachable" : answer(member, asked);

        var result = run(ADMIN, "");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("4711", "pg-test-2 (standby): cannot be read");
        assertThat(result.err()).contains("pg-test-2: its host is unreachable");
        assertThat(run(ADMIN, "--instance pg-test-2").exitCode()).isOne();
        assertThat(run(ADMIN, "--terminate 4710").err()).contains("--instance", "pg-test-2 cannot be read");
        assertThat(run(ADMIN, "--terminate 4710 --instance pg-test-1").exitCode())
                .isZero();
    }

    @Test
    void anOrderIsRecordedWithoutTheStatementBeforeItIsSent() throws Exception {
        assertThat(run(ADMIN, "--terminate 4710 --dry-run").out())
                .contains("terminate session 4710 (app in shop, from 10.9.9.9:4710)", "rolled back");
        assertThat(run(tokenOf("viewer"), "--terminate 4710").exitCode()).isOne();
        assertThat(orders()).isEmpty();

        assertThat(run(tokenOf("operator"), "--terminate 4710").out()).contains("session 4710 has ended");
        assertThat(recorded)
                .singleElement()
                .asString()
                .contains(orders().getFirst().toString())
                .doesNotContain("4111");
    }

    @Test
    void consentCoversOnlyTheStatementThatWasShown() {
        Terminal slow = () -> Optional.of(() -> {
            onPrimary = List.of(SampleSessions.waiter().withStateChange(Optional.of(SampleSessions.NOW)));
            return "y";
        });

        assertThat(run(ADMIN, slow, _ -> {}, "--cancel 4711").exitCode()).isOne();
        assertThat(orders()).isEmpty();
        assertThat(run(ADMIN, () -> Optional.of(() -> "y"), _ -> {}, "--cancel 4711")
                        .exitCode())
                .isZero();
        assertThat(orders()).extracting(SessionOrder::stateChange).containsExactly(Optional.of(SampleSessions.NOW));
    }

    @Test
    void refusesWhatWouldHitAnotherSessionOrMisleadAClient() {
        onPrimary = List.of(
                SampleSessions.holder(),
                SampleSessions.waiter(),
                SampleSessions.session(1, "active", "commit").withWaitEvent(Optional.of("IO:WalSync")),
                SampleSessions.session(2, "active", "").withInternal(true));
        onStandby = List.of(SampleSessions.waiter());

        assertThat(run(ADMIN, "--cancel 4711").err()).contains("--instance", "pg-test-1 and pg-test-2 have one");
        assertThat(run(ADMIN, "--cancel 4710").err()).contains("runs no statement", "terminate it");
        assertThat(run(ADMIN, "--cancel 1").err()).contains("would report its commit as successful");
        assertThat(run(ADMIN, "--terminate 2").err()).contains("belongs to PostgreSQL, replication or Matriarch");
        assertThat(run(ADMIN, "--terminate 3").err()).contains("no member of pg-test shows a session");
        assertThat(run(ADMIN, "--terminate 0").exitCode()).isEqualTo(2);
        assertThat(run(ADMIN, "--terminate 1 --cancel 1").exitCode()).isEqualTo(2);
        assertThat(run(ADMIN, "--terminate 1 --dry-run").out()).contains("no standby has confirmed it");
        assertThat(orders()).isEmpty();
    }

    @Test
    void aSignalThatWasNotSentOrNotAnsweredIsNoSuccess() {
        for (var outcome : List.of(SessionOrder.Outcome.OUTDATED, SessionOrder.Outcome.STILL_RUNS, "timed out")) {
            api.inspector.answers =
                    (member, asked) -> asked instanceof Inspection.End ? outcome : answer(member, asked);

            var result = run(ADMIN, "--terminate 4710");

            assertThat(result.exitCode()).isOne();
            assertThat(result.out()).doesNotContain("has ended");
        }
    }

    @Test
    void watchPrintsOneObjectForEachRefresh() {
        var pauses = new AtomicInteger();
        Pause twice = _ -> {
            if (pauses.incrementAndGet() == 3) {
                throw new InterruptedException();
            }
        };

        var result = run(ADMIN, Terminal.NONE, twice, "--watch --output json");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result.out().lines()).hasSize(3).allMatch(line -> line.startsWith("{\"cluster\":\"pg-test\""));
    }
}
