package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line in this process against the real HTTP server; its time passes when it waits. */
@Timeout(120)
class CommandLineTest {

    private static final OperationId OPERATION = new OperationId("op-7");
    private static final Instant START = TestApi.START;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    private TestApi api;
    private final Map<String, String> environment = new TreeMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private Runnable whileItWaits = () -> {};

    @BeforeEach
    void start() throws Exception {
        api = TestApi.start();
        environment.put("MATRIARCH_URL", api.url("").toString());
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void anotherProgramThatAnswersInJsonIsNoServerOfOurs() throws Exception {
        var other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            var body = "{\"error\":\"x\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        other.start();
        try {
            environment.put(
                    "MATRIARCH_URL", "http://127.0.0.1:" + other.getAddress().getPort());
            assertThat(matriarch("list").err())
                    .isEqualToIgnoringNewLines(
                            "matriarch: unexpected response with HTTP status 503; check that MATRIARCH_URL points to a compatible Matriarch server");
        } finally {
            other.stop(0);
        }
    }

    @Test
    void listsATable() {
        var result = matriarch("list");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out().lines())
                .first()
                .asString()
                .startsWith("CLUSTER  INSTANCE   HOST      PORT  ROLE     STATE");
        assertThat(result.out()).contains("pg-test  pg-test-2  10.0.0.2  5432  replica  streaming  1   0 B  1");
    }

    @Test
    void listsExactlyThePromisedFieldsAsJson() throws Exception {
        var result = matriarch("list", "pg-test", "--output", "json");
        var rows = JSON.readTree(result.out());
        assertThat(rows).hasSize(2);
        assertThat(rows.get(0).fieldNames())
                .toIterable()
                .containsExactly(
                        "cluster", "instance", "host", "port", "role", "state", "timeline", "lag_bytes", "epoch");
        assertThat(rows.get(1).path("role").asText()).isEqualTo("replica");
    }

    @Test
    void saysThatThereIsNothingYet() throws Exception {
        try (var empty = TestApi.empty()) {
            environment.put("MATRIARCH_URL", empty.url("").toString());
            var result = matriarch("list");
            assertThat(result.exitCode()).isZero();
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).contains("matriarch apply FILE");
            assertThat(matriarch("list", "--output", "json").out().strip()).isEqualTo("[ ]");
        }
    }

    @Test
    void exitsWithOneAndTheReasonWhenRefused() {
        api.clusters.react((cluster, command) -> FakeClusters.refused(new Refusal.AlreadyLeads(TestApi.ONE)));
        var result = matriarch("switchover", "pg-test", "--candidate", "pg-test-1");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).isEqualToIgnoringNewLines("matriarch: pg-test-1 is already the leader");
        assertThat(matriarch("list", "pg-none").exitCode()).isEqualTo(1);
        assertThat(matriarch("list", "pg-none").err()).contains("cluster pg-none does not exist");
    }

    @Test
    void tellsAServerThatIsNotReadyFromAClusterThatIsNot() {
        api.clusters.react(
                (cluster, command) -> FakeClusters.refused(new Refusal.NotReady(cluster, "it has no leader yet")));
        assertThat(matriarch("switchover", "pg-test").exitCode()).isEqualTo(1);
        api.ready = false;
        var result = matriarch("switchover", "pg-test");
        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("the server is not ready");
    }

    @Test
    void aDryRunTellsAPipelineWhetherThereAreChanges() throws Exception {
        var file = inventory();
        var changed = matriarch("apply", file.toString(), "--dry-run", "--output", "json", "--detailed-exit-code");
        assertThat(changed.exitCode()).isEqualTo(4);
        assertThat(JSON.readTree(changed.out()).at("/steps/0/kind").asText()).isEqualTo("register-cluster");
        assertThat(matriarch("apply", file.toString(), "--detailed-exit-code").exitCode())
                .isEqualTo(2);
        assertThat(matriarch("apply", file.toString(), "--output", "json").exitCode())
                .isEqualTo(2);
        assertThat(api.clusters.commands()).isEmpty();

        Files.writeString(file, "all: { children: { web: { hosts: { 10.10.10.11: {} } } } }");
        var unchanged = matriarch("apply", file.toString(), "--dry-run", "--detailed-exit-code");
        assertThat(unchanged.exitCode()).as(unchanged.err()).isZero();
    }

    @Test
    void readsAnInventoryThatAnEditorHasWrittenInUtf16() throws Exception {
        var file = directory.resolve("wide.yml");
        for (var encoding : List.of("UTF-16LE", "UTF-16BE")) {
            Files.writeString(file, "\ufeff" + Files.readString(inventory()), Charset.forName(encoding));
            var result = matriarch("apply", "--dry-run", file.toString());
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nonsense",
                "list --output xml",
                "switchover",
                "switchover pg.test",
                "switchover ../../etc",
                "switchover pg-test --candidate pg_test",
                "restart pg-test",
                "remove pg-test --delete-data",
                "events pg-test --from 0",
                "replay pg-test --at yesterday",
                "replay pg-test --at 3 --verify",
                "agent",
                "apply x.yml --timeout soon",
            })
    void exitsWithTwoOnWrongUsage(String line) {
        var result = matriarch(line.isEmpty() ? new String[0] : line.split(" "));
        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).isNotEmpty().doesNotContain("Exception");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void saysWhatIsWrongWithoutBuryingItUnderTheHelp() {
        assertThat(matriarch("list", "--output", "xml").err().lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains("--output", "xml"),
                        last -> assertThat(last).isEqualTo("See 'matriarch list --help'."));
    }

    @Test
    void letsNoNameReachTheTerminalRaw() {
        var result = matriarch("list", "pg\u001b[2J");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).doesNotContain("\u001b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ftp://x", "127.0.0.1:7400", "http://", "::", "http://127.0.0.1:99999"})
    void exitsWithTwoWhenTheUrlIsNone(String url) {
        environment.put("MATRIARCH_URL", url);
        assertThat(matriarch("list").exitCode()).isEqualTo(2);
        assertThat(matriarch("list").err()).contains("MATRIARCH_URL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "pause pg-test", "events pg-test", "events pg-test --follow", "replay pg-test"})
    void exitsWithThreeWhenNoServerAnswers(String line) {
        environment.put("MATRIARCH_URL", "http://127.0.0.1:1");
        var result = matriarch(line.split(" "));
        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("http://127.0.0.1:1").doesNotContain("Exception");
    }

    @Test
    void exitsWithTwoWhenTheTokenCannotBeSent() {
        environment.put("MATRIARCH_TOKEN", "s3cret\nX-More: 1");
        var result = matriarch("list");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("MATRIARCH_TOKEN").doesNotContain("s3cret");
    }

    @Test
    void showsTheTokenOnlyToTheServer() throws Exception {
        try (var guarded = TestApi.withToken("s3cret")) {
            environment.put("MATRIARCH_URL", guarded.url("").toString());
            var refused = matriarch("list");
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("MATRIARCH_TOKEN");
            var order = matriarch("switchover", "pg-test");
            assertThat(order.exitCode()).isEqualTo(refused.exitCode());
            assertThat(order.err()).isEqualTo(refused.err());
            environment.put("MATRIARCH_TOKEN", "s3cret");
            assertThat(matriarch("list").exitCode()).isZero();
        }
    }

    @Test
    void tellsTheStoryOfASwitchoverUntilItsEnd() {
        var verdict = new CandidateVerdict(
                TestApi.TWO, Verdict.CHOSEN, "streams", Optional.empty(), Optional.empty(), Optional.of(0L));
        api.clusters.react((cluster, command) -> api.clusters.accepted(
                cluster,
                OPERATION,
                new SwitchoverStarted(OPERATION, new Epoch(2), TestApi.ONE, TestApi.TWO, List.of(verdict), START)));
        whileItWaits = once(() -> api.clusters.append(
                TestApi.CLUSTER,
                new SwitchoverCompleted(
                        OPERATION,
                        new Epoch(2),
                        TestApi.TWO,
                        new Timeline(2),
                        List.of(
                                new PhaseDuration(Phase.STOP, Duration.ofMillis(110)),
                                new PhaseDuration(Phase.PROMOTE, Duration.ofMillis(60))),
                        START.plusMillis(170))));
        var result = matriarch("switchover", "pg-test");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .contains("+0.000 s  switchover from pg-test-1 to pg-test-2 started, epoch 2")
                .contains("        chosen pg-test-2: streams (0 B behind)")
                .contains(
                        "+0.170 s  switchover completed: pg-test-2 is the leader, epoch 2, timeline 2; stop 0.110 s, promote 0.060 s, total 0.170 s");
    }

    @Test
    void exitsWithOneWhenTheOperationFails() {
        restartBegins();
        whileItWaits = once(() -> api.clusters.append(
                TestApi.CLUSTER,
                new InstanceTaskFailed(OPERATION, TestApi.TWO, "it does not start", START.plusSeconds(3))));
        var result = matriarch("restart", "pg-test", "pg-test-2");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("it does not start");
    }

    @Test
    void stopsWaitingAfterItsTimeout() {
        restartBegins();
        var result = matriarch("restart", "pg-test", "pg-test-2", "--timeout", "5s");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("did not finish within 5.000 s", "matriarch events pg-test");
        assertThat(matriarch("reinit", "pg-test", "pg-test-2", "--no-wait").exitCode())
                .isZero();
    }

    @Test
    void removesDataOnlyWhenToldSoTwice() {
        api.clusters.react((cluster, command) -> api.clusters.accepted(
                cluster,
                OPERATION,
                new ClusterRemovalStarted(OPERATION, false, START),
                new ClusterRemoved(OPERATION, false, START)));
        assertThat(matriarch("remove", "pg-test", "--no-wait").exitCode()).isZero();
        assertThat(api.clusters.commands()).last().isEqualTo(new ClusterCommand.RemoveCluster(false));
        matriarch("remove", "pg-test", "--delete-data", "--yes", "--no-wait");
        assertThat(api.clusters.commands()).last().isEqualTo(new ClusterCommand.RemoveCluster(true));
        matriarch("remove", "pg-test", "pg-test-2", "--no-wait");
        assertThat(api.clusters.commands()).last().isEqualTo(new ClusterCommand.RemoveInstance(TestApi.TWO, false));
    }

    @Test
    void pausesAndSaysSo() {
        api.clusters.react((cluster, command) -> api.clusters.accepted(cluster, null, new ClusterPaused(START)));
        var result = matriarch("pause", "pg-test");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("automatic failover paused");
    }

    @Test
    void showsEventsAsSentencesOrAsJson() throws Exception {
        var text = matriarch("events", "pg-test", "--from", "2").out().lines().toList();
        assertThat(text).hasSize(4);
        assertThat(text.getFirst()).isEqualTo("2026-01-01T00:00:00Z     2  pg-test-1 added on 10.0.0.1 as primary");
        assertThat(text.getLast()).contains("pg-test-1 is the leader, epoch 1, timeline 1");
        var json =
                matriarch("events", "pg-test", "--output", "json").out().lines().toList();
        assertThat(json).hasSize(5);
        JsonNode first = JSON.readTree(json.getFirst());
        assertThat(first.fieldNames()).toIterable().startsWith("sequence", "type", "at");
        assertThat(first.path("type").asText()).isEqualTo("cluster-registered");
    }

    @Test
    void replaysAndVerifies() {
        assertThat(matriarch("replay", "pg-test").out())
                .contains("pg-test after event 5: managed, epoch 1", "primary pg-test-1", "pg-test-2");
        assertThat(matriarch("replay", "pg-test", "--at", "4").out()).contains("bootstrap of pg-test-1 in progress");
        assertThat(matriarch("replay", "pg-test", "--at", "2026-01-01T00:00:00Z", "--output", "json")
                        .out())
                .contains("\"sequence\" : 3");
        assertThat(matriarch("replay", "pg-test", "--verify").out()).contains("verified");

        api.clusters.pretend(ClusterState.unknown(TestApi.CLUSTER));
        var result = matriarch("replay", "pg-test", "--verify");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).contains("/state/lifecycle: live");
        assertThat(result.err()).contains("differs from the replay of its 5 events");
    }

    @Test
    void appliesAndTellsHowItGoesUntilAllIsWell() throws Exception {
        var cluster = new ClusterName("pg-new");
        var one = cluster.instance(1);
        api.clusters.react((name, command) -> api.clusters.accepted(
                name, null, new ClusterRegistered(name, io.matriarch.protocol.spec.ClusterSettings.defaults(), START)));
        api.clusters.show(cluster, TestApi.row(one, "10.10.10.11", "replica", "connecting"));
        whileItWaits = once(
                () -> api.clusters.show(cluster, TestApi.row(one, "10.10.10.11", "leader", "initializing")),
                () -> api.clusters.show(cluster, TestApi.row(one, "10.10.10.11", "leader", "running")));
        var result = matriarch("apply", inventory().toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .contains("+ pg-new: create the cluster: pg-new-1 on 10.10.10.11 (primary)")
                .contains("unknown keys, ignored: pg_frobnicate")
                .contains("pg-new-1  replica connecting")
                .contains("pg-new-1  leader initializing")
                .contains("pg-new-1  leader running")
                .contains("CLUSTER  INSTANCE");
    }

    @Test
    void countsTheInstancesOfALargeInventoryInsteadOfNamingEach() throws Exception {
        var text = new StringBuilder("all:\n  children:\n");
        var clusters = IntStream.rangeClosed(1, 12)
                .mapToObj(i -> new ClusterName("pg-n" + i))
                .toList();
        for (var cluster : clusters) {
            var address = "127.1.0." + (clusters.indexOf(cluster) + 1);
            text.append("    %s: { hosts: { %s: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: %s } }\n"
                    .formatted(cluster, address, cluster));
            api.clusters.show(cluster, TestApi.row(cluster.instance(1), address, "leader", "running"));
        }
        api.clusters.react((name, command) -> api.clusters.accepted(
                name, null, new ClusterRegistered(name, io.matriarch.protocol.spec.ClusterSettings.defaults(), START)));
        var last = clusters.getLast();
        api.clusters.show(last, TestApi.row(last.instance(1), "127.1.0.12", "replica", "connecting"));
        whileItWaits =
                once(() -> api.clusters.show(last, TestApi.row(last.instance(1), "127.1.0.12", "leader", "running")));

        var result = matriarch(
                "apply", Files.writeString(directory.resolve("many.yml"), text).toString());

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .contains("11 of 12 instances are ready; pg-n12-1 is connecting", "12 of 12 instances are ready")
                .doesNotContain("pg-n1-1  leader running");
    }

    @Test
    void appliesEachClusterOfAHugeInventoryOnceInSeveralRequestsIfTheServerIsSlow() throws Exception {
        var text = new StringBuilder("all:\n  children:\n");
        var names = IntStream.range(100, 500).mapToObj(i -> "pg-n" + i).toList();
        for (var i = 0; i < names.size(); i++) {
            text.append(
                    "    %s: { hosts: { 127.1.%d.%d: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: %1$s } }\n"
                            .formatted(names.get(i), i / 200, i % 200 + 1));
        }
        var applied = Collections.synchronizedList(new ArrayList<String>());
        api.clusters.react((name, _) -> {
            synchronized (applied) {
                applied.add(name.value());
                api.now = START.plusMillis(200L * applied.size());
            }
            return api.clusters.accepted(
                    name,
                    null,
                    new ClusterRegistered(name, io.matriarch.protocol.spec.ClusterSettings.defaults(), START));
        });

        var result = matriarch(
                "apply",
                "--no-wait",
                Files.writeString(directory.resolve("huge.yml"), text).toString());

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().lines().filter(line -> line.endsWith("clusters are applied")))
                .hasSize(2)
                .allMatch(line -> line.matches("(1[5-9]|3\\d)\\d of 400 clusters are applied"));
        assertThat(applied).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void appliesParametersAndFailsWithTheReasonWhenPostgresqlRefusesOne() throws Exception {
        api.clusters.react((name, command) ->
                api.clusters.accepted(name, OPERATION, new RolloutStarted(OPERATION, List.of("work_mem"), START)));
        whileItWaits = once(() -> api.clusters.append(
                new ClusterName("pg-new"),
                new RolloutAbandoned(
                        OPERATION, "work_mem = 'a lot' is refused", Optional.empty(), START.plusSeconds(1))));
        var result = matriarch("apply", inventory().toString());
        assertThat(result.out()).contains("applying parameter changes to all instances: work_mem");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("work_mem = 'a lot' is refused");
    }

    @Test
    void failsWhenSomethingDeclaredCannotBeMade() throws Exception {
        built();
        api.clusters.lack(new Shortfall("database app: role \"nobody\" does not exist"));
        var result = matriarch("apply", inventory().toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "some declared objects could not be applied",
                        "database app: role \"nobody\" does not exist",
                        "retries");
    }

    @Test
    void onlyNotesWhatTheHostHasNoSoftwareFor() throws Exception {
        built();
        api.clusters.lack(new Shortfall("extension postgis in app: it is not available", true));
        var result = matriarch("apply", inventory().toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("required software is not installed on the host: extension postgis in app");
    }

    /** Whatever is applied, its one instance is well at once. */
    private void built() {
        var cluster = new ClusterName("pg-new");
        var one = cluster.instance(1);
        var spec = new InstanceSpec(one, new NodeAddress("10.10.10.11"), DeclaredRole.PRIMARY);
        api.clusters.react((name, command) -> api.clusters.accepted(
                name,
                null,
                new ClusterRegistered(name, io.matriarch.protocol.spec.ClusterSettings.defaults(), START),
                new InstanceAdded(spec, START)));
        api.clusters.show(cluster, TestApi.row(one, "10.10.10.11", "leader", "running"));
    }

    @Test
    void saysWhatIsNotWellWhenBuildingTakesTooLong() throws Exception {
        var cluster = new ClusterName("pg-new");
        api.clusters.react((name, command) -> api.clusters.accepted(
                name, null, new ClusterRegistered(name, io.matriarch.protocol.spec.ClusterSettings.defaults(), START)));
        api.clusters.show(cluster, TestApi.row(cluster.instance(1), "10.10.10.11", "replica", "connecting"));
        var result = matriarch("apply", inventory().toString(), "--timeout", "20s");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("pg-new-1 is connecting", "the operation continues on the server");
    }

    @Test
    void onlyPrintsThePlanOnADryRun() throws Exception {
        var result = matriarch("apply", inventory().toString(), "--dry-run");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("create the cluster", "destroys: nothing", "dry run: nothing was changed");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void warnsOfAMisspelledKeyAndStatesTheDurability() throws Exception {
        var file = inventory();
        Files.writeString(file, Files.readString(file).replace("pg_frobnicate: 7", "pg_rop: 0"));
        assertThat(matriarch("apply", file.toString(), "--dry-run").out())
                .contains(
                        "durability of pg-new: async; a failover may lose acknowledged writes (pg_rpo 1.0 MB): those of up to 8 s",
                        "warning: line 6: pg_rop is unknown and has no effect; did you mean pg_rpo?");

        var strict = matriarch("apply", file.toString(), "--strict");
        assertThat(strict.exitCode()).isEqualTo(1);
        assertThat(strict.err()).contains("pg_rop", "did you mean pg_rpo?", "nothing was changed");
        assertThat(api.clusters.commands()).isEmpty();

        Files.writeString(file, Files.readString(file).replace("pg_rop", "pg_rpo"));
        assertThat(matriarch("apply", file.toString(), "--dry-run", "--strict").out())
                .contains("durability of pg-new: quorum", "forces it", "canceled", "synchronous_commit");
    }

    @Test
    void listsEveryErrorOfAnInventory() throws Exception {
        var file = directory.resolve("bad.yml");
        Files.writeString(
                file, Files.readString(inventory()).replace("primary", "boss").replace("pg_seq: 1", "pg_seq: x"));
        var result = matriarch("apply", file.toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err().lines()).hasSizeGreaterThanOrEqualTo(3);
        assertThat(result.err()).contains("bad.yml:", "pg_role", "pg_seq");
    }

    @Test
    void namesTheFileThatCannotBeRead() throws Exception {
        assertThat(matriarch("apply", "/nowhere/x.yml").err()).contains("file not found: /nowhere/x.yml");
        assertThat(matriarch("apply", directory.toString()).err()).contains(directory + " is a directory");
        var binary = directory.resolve("binary.yml");
        Files.write(binary, new byte[] {(byte) 0xff, (byte) 0xfe, 0});
        assertThat(matriarch("apply", binary.toString()).err()).contains("not valid UTF-8 text");
        var huge = directory.resolve("huge.yml");
        Files.write(huge, new byte[9 << 20]);
        assertThat(matriarch("apply", huge.toString()).exitCode()).isEqualTo(1);
        assertThat(matriarch("apply", huge.toString()).err()).contains("huge.yml is too large: 9437184 bytes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server",
                "agent",
                "apply",
                "list",
                "switchover",
                "failover",
                "pause",
                "resume",
                "restart",
                "reinit",
                "rotate",
                "remove",
                "events",
                "replay"
            })
    void explainsEachCommandWithAnExample(String command) {
        var result = matriarch(command, "--help");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("Example", "matriarch " + command);
    }

    private void restartBegins() {
        api.clusters.react((cluster, command) -> api.clusters.accepted(
                cluster, OPERATION, new InstanceTaskStarted(OPERATION, TestApi.TWO, TaskKind.RESTART, START)));
    }

    @Test
    void sendsWhatADatabaseBeginsWithAlongUnlessItLiesElsewhere() throws Exception {
        var files = Files.createDirectories(directory.resolve("home/files"));
        Files.writeString(files.resolve("shop.sql"), "SELECT 1");
        Files.writeString(directory.resolve("foreign.sql"), "SELECT 1");
        var inventory = Files.readString(inventory());
        var mine = files.resolveSibling("mine.yml");

        Files.writeString(
                mine, inventory.replace("pg_frobnicate: 7", "pg_databases: [{ name: shop, baseline: shop.sql }]"));
        var sent = matriarch("apply", mine.toString(), "--dry-run");
        assertThat(sent.exitCode()).as(sent.err()).isZero();
        assertThat(sent.out() + sent.err()).doesNotContain("the database is created without a baseline");
        Files.writeString(
                mine,
                inventory.replace("pg_frobnicate: 7", "pg_databases: [{ name: shop, baseline: ../foreign.sql }]"));
        var left = matriarch("apply", mine.toString(), "--dry-run");
        assertThat(left.out() + left.err()).contains("the database is created without a baseline");
    }

    private Path inventory() throws Exception {
        var file = directory.resolve("inventory.yml");
        Files.writeString(file, """
                all:
                  children:
                    pg-new:
                      hosts:
                        10.10.10.11: { pg_seq: 1, pg_role: primary }
                      vars: { pg_cluster: pg-new, pg_frobnicate: 7 }
                """);
        return file;
    }

    /** Each step happens at one wait, in order. */
    private static Runnable once(Runnable... steps) {
        var waiting = new java.util.ArrayDeque<>(List.of(steps));
        return () -> Optional.ofNullable(waiting.poll()).ifPresent(Runnable::run);
    }

    private Result matriarch(String... args) {
        var out = new StringWriter();
        var err = new StringWriter();
        var shell =
                new Shell(new PrintWriter(out, true), new PrintWriter(err, true), environment, nanos::get, duration -> {
                    nanos.addAndGet(duration.toNanos());
                    whileItWaits.run();
                });
        return new Result(Main.run(shell, args), out.toString(), err.toString());
    }

    private record Result(int exitCode, String out, String err) {}
}
