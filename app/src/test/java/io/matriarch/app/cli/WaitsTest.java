package io.matriarch.app.cli;

import static io.matriarch.core.testing.Scene.CLUSTER;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.InstanceRows;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When commands stop waiting, and what they say then: through the HTTP API to the real decisions, on a clock that only waiting moves. */
@Timeout(120)
final class WaitsTest {

    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration AT_ONCE = Duration.ofSeconds(10);

    private final TestApi api = TestApi.empty();
    private final ModelCluster cluster = ModelCluster.managed(false);
    private long nanos;
    private long roundAt;
    private int served;

    /** What happens in each round of a wait. */
    private Runnable meanwhile = () -> serve(cluster.runFor(ROUND));

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    private record Result(int exitCode, String output, Duration waited) {

        void endedAtOnce(int expected, String... words) {
            assertThat(waited).as(output).isLessThan(AT_ONCE);
            assertThat(exitCode).as(output).isEqualTo(expected);
            assertThat(output).contains(words);
        }
    }

    WaitsTest() throws Exception {
        serve(cluster);
        api.clusters.reactToRequests((name, request) -> {
            var deciding = request.dryRun() || request.command().dryRun() ? cluster.copy() : cluster;
            if (request.command() instanceof ClusterCommand.Apply) {
                return api.clusters.accepted(name, null);
            }
            return switch (deciding.send(request.command())) {
                case Decision.Refused(var refusal) -> FakeClusters.refused(refusal);
                case Decision.Accepted(var operation, var events) -> {
                    serve(cluster);
                    var recorded = IntStream.range(0, events.size())
                            .mapToObj(i -> new CommandAnswer.Recorded(served - events.size() + 1L + i, events.get(i)))
                            .toList();
                    yield CompletableFuture.completedStage(new CommandAnswer.Accepted(operation, recorded, served));
                }
            };
        });
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void anApplyDoesNotWaitForALostStandby() throws IOException {
        lose(3);

        matriarch("apply " + inventory())
                .endedAtOnce(
                        0,
                        "pg-test-3 is unreachable, may still serve clients under the old access rules, and takes the declaration when it returns",
                        "in place: the roles and databases of pg-test; healthy");
    }

    @Test
    void anApplyDoesNotWaitForADrainedStandby() throws IOException {
        assertThat(matriarch("host drain pg-test-3 --no-wait").exitCode()).isZero();
        meanwhile = () -> {};
        showHost(work -> work.in(HostWork.Phase.DRAINED, work.since()));
        api.clusters.show(CLUSTER, row(1, "running"), row(2, "streaming"), row(3, "stopped"));

        matriarch("apply " + inventory())
                .endedAtOnce(0, "pg-test-3 is drained", "the roles, databases and access rules of pg-test");
    }

    @Test
    void anApplyDoesNotWaitForACloneOnceAnObjectHasFailedOnThePrimary() throws IOException {
        meanwhile = () -> {};
        api.clusters.show(CLUSTER, row(1, "running"), row(2, "streaming"), row(3, "cloning"));
        api.clusters.lack(new Shortfall("database app: role nobody does not exist"));

        matriarch("apply " + inventory() + " --timeout 30s")
                .endedAtOnce(1, "could not be applied", "left:     pg-test-3 is cloning", "failed:   database app");
    }

    @Test
    void aFailureThatTheSecondTryMendsDoesNotEndAnApply() throws IOException {
        api.clusters.show(CLUSTER, row(1, "running"), row(2, "streaming"), row(3, "cloning"));
        api.clusters.lack(new Shortfall("database app: role nobody does not exist"));
        meanwhile = () -> api.clusters.lack();

        assertThat(matriarch("apply " + inventory() + " --timeout 15s").output())
                .contains("timed out after")
                .doesNotContain("could not be applied");
    }

    @Test
    void anApplyDoesNotWaitForStandbysWhoseFirstPrimaryNeverAnswered() throws IOException {
        var scene = Scene.aDeclaredCluster()
                .attached(2)
                .attached(3)
                .hostVanishes(1)
                .after(Duration.ofHours(1))
                .appliedAgain();
        meanwhile = () -> {};
        api.clusters.pretend(scene.state());
        api.clusters.observe(LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty()));
        api.clusters.show(CLUSTER, row(1, "connecting"), row(2, "attached"), row(3, "attached"));

        matriarch("apply " + inventory() + " --timeout 30s")
                .endedAtOnce(1, "pg-test has no reachable primary", "pg-test-1 was lost before it was built");
    }

    @Test
    void anApplyFailsAtOnceIfNoFailoverHasReplacedALostPrimary() throws IOException {
        assertThat(matriarch("pause pg-test").exitCode()).isZero();
        lose(1);

        matriarch("apply " + inventory())
                .endedAtOnce(1, "pg-test has no reachable primary", "left:     the whole declaration of pg-test");
    }

    @Test
    void anApplyWaitsForAStandbyThatIsCloningAndThenSaysWhatIsInPlace() throws IOException {
        meanwhile = () -> {};
        api.clusters.show(CLUSTER, row(1, "running"), row(2, "streaming"), row(3, "cloning"));

        var result = matriarch("apply " + inventory() + " --timeout 30s");

        assertThat(result.waited()).isGreaterThanOrEqualTo(Duration.ofSeconds(30));
        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains(
                        "in place: the roles, databases and access rules of pg-test; healthy instances: pg-test-1, pg-test-2",
                        "left:     pg-test-3 is cloning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "reinit"})
    void aTaskDoesNotWaitForAHostThatWasLostBefore(String command) {
        lose(3);

        matriarch(command + " pg-test pg-test-3")
                .endedAtOnce(
                        1,
                        "is blocked: pg-test-3 is unreachable",
                        "in place: pg-test-1 leader running, pg-test-2 replica streaming, pg-test-3 replica unreachable",
                        "then it fails",
                        "matriarch abort pg-test");
    }

    @Test
    void aTaskWhoseHostIsLostMeanwhileIsFollowedToItsEnd() {
        cluster.lose(3);

        var result = matriarch("reinit pg-test pg-test-3");

        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains("has been unreachable for 60 s", "in place: pg-test-1 leader running")
                .doesNotContain("is blocked");
    }

    @Test
    void aBackupDoesNotWaitForAPrimaryThatNoFailoverReplaces() {
        assertThat(matriarch("pause pg-test").exitCode()).isZero();
        cluster.lose(1);

        var result = matriarch("backup pg-test --timeout 5m");

        assertThat(result.waited()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(45));
        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("the primary pg-test-1 is unreachable, and has not been replaced");
    }

    @Test
    void aDeletionStopsWaitingOnceOnlyALostHostIsLeft() {
        lose(3);

        matriarch("remove pg-test --delete-data --yes")
                .endedAtOnce(1, "the data of pg-test-3 cannot be deleted", "matriarch abort pg-test");
        assertThat(matriarch("operations").output()).contains("blocked    the data of pg-test-3");
    }

    @Test
    void aHandsOffPauseDoesNotWaitForALostAgent() {
        lose(3);

        matriarch("pause pg-test --hands-off").endedAtOnce(1, "the agents of pg-test-3 are unreachable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart pg-test pg-test-2", "rotate pg-test", "switchover pg-test", "check pg-test"})
    void aTimeoutSaysWhatIsInPlaceAndWhatIsLeft(String command) {
        meanwhile = () -> {};

        matriarch(command + " --timeout 3s")
                .endedAtOnce(1, "did not finish within", "in place: pg-test-1 leader", "left:", "deadline:");
    }

    @Test
    void aCheckEndsWhenARecoveryOfTheJournalAbandonsIt() {
        meanwhile = () -> {
            var state = cluster.state();
            api.clusters.append(
                    CLUSTER,
                    new ClusterAdopted(
                            instance(1),
                            state.epoch(),
                            state.epoch(),
                            state.system().orElseThrow(),
                            new Timeline(1),
                            Optional.empty(),
                            StandbySet.NONE,
                            List.of(),
                            Optional.empty(),
                            false,
                            false,
                            RunningOperations.ids(state, cluster.live().at()),
                            Optional.empty(),
                            List.of(),
                            Optional.empty(),
                            cluster.live().at()));
        };

        matriarch("check pg-test --timeout 1m").endedAtOnce(1, "the journal was older than the cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain pg-test-3", "replace pg-test-3 10.9.9.9"})
    void hostCommandsHaveATimeout(String command) {
        meanwhile = () -> {};

        matriarch("host " + command + " --timeout 3s")
                .endedAtOnce(1, "did not finish within", "see matriarch host list", "left:");
    }

    @Test
    void aFailureEndsTheWaitAlthoughItsHostIsNotBack() {
        meanwhile = () -> showHost(work -> work.failed("it did not stop").in(HostWork.Phase.RETURNING, work.since()));

        matriarch("host drain pg-test-3").endedAtOnce(1, "it did not stop", "left:     10.10.10.13 (returning)");
    }

    @Test
    void aDrainThatAnotherOperationHasTakenOverIsNotReportedAsCompleted() {
        var other = new HostOrder(new OperationId("op-other"), Optional.empty(), Optional.empty(), false);
        meanwhile = () -> showHost(work ->
                new HostWork(other, HostWork.Phase.RETURNING, work.since(), Optional.empty(), Optional.empty()));

        matriarch("host drain pg-test-3").endedAtOnce(1, "superseded by the operation op-other");
    }

    @Test
    void aReplacementIsCompletedOnceTheOldMemberIsRemovedAndItsSuccessorIsHealthy() {
        meanwhile = () -> removeTheOldMemberBeside(row(4, "streaming"));

        matriarch("host replace pg-test-3 10.9.9.9").endedAtOnce(0, "completed");
    }

    @Test
    void aReplacementWhoseSuccessorStillClonesIsNotReportedAsCompleted() {
        meanwhile = () -> removeTheOldMemberBeside(row(4, "cloning"));

        matriarch("host replace pg-test-3 10.9.9.9")
                .endedAtOnce(
                        1,
                        "pg-test-3 was removed, but its successor pg-test-4 is not healthy",
                        "in place: the removal of the old member",
                        "left:     pg-test-4 on 10.10.10.14 is cloning");
    }

    @Test
    void aDrainWhoseMemberIsRemovedIsNotReportedAsCompleted() {
        meanwhile = () -> api.clusters.pretend(cluster.state()
                .evolve(new InstanceRemoved(instance(3), false, cluster.live().at())));

        matriarch("host drain pg-test-3").endedAtOnce(1, "pg-test-3 was removed");
    }

    @ParameterizedTest
    @CsvSource({"lsit, matriarch list?", "host darin, matriarch host drain?", "swichover, matriarch switchover?"})
    void aMistypedCommandIsAnsweredWithTheNearestOne(String typed, String meant) {
        matriarch(typed).endedAtOnce(2, "Did you mean: " + meant);
    }

    private void removeTheOldMemberBeside(ClusterView.Row successor) {
        api.clusters.pretend(cluster.state()
                .evolve(new InstanceRemoved(instance(3), false, cluster.live().at())));
        api.clusters.show(CLUSTER, row(1, "running"), row(2, "streaming"), successor);
    }

    private void lose(int seq) {
        serve(cluster.lose(seq).runFor(Duration.ofMinutes(1)));
    }

    /** Shows the host of pg-test-3 in another phase. The model has no coordinator that would take it there. */
    private void showHost(UnaryOperator<HostWork> change) {
        var live = cluster.live();
        var work = cluster.state()
                .instance(instance(3))
                .orElseThrow()
                .hostOrNone()
                .work()
                .orElseThrow();
        var state = cluster.state().evolve(new HostWorkChanged(instance(3), change.apply(work), live.at()));
        api.clusters.pretend(state);
        api.clusters.observe(
                LiveInputs.of(state, RecordedObservations.restore(live.observed()), live.at(), Optional.empty()));
    }

    private synchronized void serve(ModelCluster now) {
        var journal = now.journal();
        api.clusters.append(CLUSTER, journal.subList(served, journal.size()).toArray(ClusterEvent[]::new));
        served = journal.size();
        api.clusters.pretend(now.state());
        api.clusters.observe(now.live());
        var observed = RecordedObservations.restore(now.live().observed());
        api.clusters.show(
                CLUSTER,
                InstanceRows.of(now.state(), observed).stream()
                        // What confirms streaming is not among the recorded observations.
                        .map(row -> row.role().equals("replica") && row.state().equals("running")
                                ? row.with().state("streaming").build()
                                : row)
                        .toArray(ClusterView.Row[]::new));
    }

    private static ClusterView.Row row(int seq, String state) {
        return TestApi.row(instance(seq), "10.10.10.1" + seq, seq == 1 ? "leader" : "replica", state);
    }

    private Path inventory() throws IOException {
        var hosts = cluster.state().instances().values().stream()
                .map(member -> "%s: { pg_seq: %d, pg_role: %s }"
                        .formatted(
                                member.spec().address(),
                                member.id().seq(),
                                member.id().seq() == 1 ? "primary" : "replica"))
                .collect(Collectors.joining(", "));
        return Files.writeString(
                directory.resolve("inventory.yml"),
                "all: { children: { pg-test: { hosts: { %s }, vars: { pg_cluster: pg-test, pg_rpo: 1048576, pg_crontab: off } } } }"
                        .formatted(hosts));
    }

    private Result matriarch(String line) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        var began = nanos;
        var shell =
                new Shell(writer, writer, Map.of("MATRIARCH_URL", api.url("").toString()), () -> nanos, rest -> {
                    // At least a second, so that a long wait takes few requests.
                    nanos += Math.max(rest.toNanos(), Duration.ofSeconds(1).toNanos());
                    assertThat(Duration.ofNanos(nanos - began))
                            .as("the wait of %s", line)
                            .isLessThan(Duration.ofMinutes(11));
                    for (; nanos - roundAt >= ROUND.toNanos(); roundAt += ROUND.toNanos()) {
                        meanwhile.run();
                    }
                });
        var exitCode = Main.run(shell, line.split(" ", -1));
        return new Result(exitCode, output.toString(), Duration.ofNanos(nanos - began));
    }
}
