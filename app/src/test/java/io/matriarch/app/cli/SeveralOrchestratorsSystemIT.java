package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestOrchestrator;
import io.matriarch.app.testing.UnmanagedJournal;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two orchestrators with real etcd, PostgreSQL and agents. Prints how long each takeover lasts. Needs root. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set in @BeforeAll
final class SeveralOrchestratorsSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxso", "10.97.21");
    private static final String CLUSTER = "pg-live";
    private static final String JOURNAL = "journal";
    private static final String SPARE_JOURNAL = "spare";
    private static final Duration API_GAP = Duration.ofSeconds(15);
    private static final Duration EXIT = Duration.ofSeconds(40);
    private static final int SIGTERM_EXIT = 143;

    /** Clusters whose hosts do not exist, so that every orchestrator runs some cluster actors. */
    private static final int EMPTY_CLUSTERS = 7;

    enum Fault {
        KILLED,
        FROZEN,
        CUT_OFF
    }

    private OrchestratorsLab rig;
    private UnmanagedJournal journal;
    private boolean usualSetup;

    @BeforeAll
    void build() throws Exception {
        rig = new OrchestratorsLab(NET);
        journal = UnmanagedJournal.start(NET, rig.workplace.root().resolve("journal"), JOURNAL, SPARE_JOURNAL);
        rig.moveJournalTo(journal, JOURNAL);
        restore();
        var groups = IntStream.rangeClosed(1, EMPTY_CLUSTERS)
                .mapToObj(n ->
                        "pg-%1$d: { hosts: { %2$s.10%1$d: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: pg-%1$d } }"
                                .formatted(n, NET.range()))
                .collect(Collectors.joining(", "));
        rig.nodes().getFirst().api().apply("empty.yml", "all: { children: { %s } }".formatted(groups));
    }

    @BeforeEach
    void restore() throws Exception {
        if (!usualSetup) {
            rig.configure(2, journal, JOURNAL, "");
            usualSetup = true;
        }
        rig.startAll();
        rig.awaitHealthyCluster();
    }

    @AfterAll
    void close() throws IOException {
        if (rig != null) {
            rig.close();
        }
    }

    /** The lost one runs the cluster's actor and is first in the client's list. So the two take turns. */
    @ParameterizedTest
    @EnumSource
    void eitherOfTwoIsLostAndTheOtherTakesOver(Fault fault) throws Exception {
        var gaps = new ArrayList<Duration>();
        for (var round = 0; round < 3; round++) {
            var lost = rig.owner();
            var epoch = lost.api().cluster().epoch();
            var start = rig.time.ticker().nanos();
            switch (fault) {
                case KILLED -> lost.kill();
                case FROZEN -> lost.machine().signal("STOP");
                case CUT_OFF -> lost.machine().cut(true);
            }
            try {
                succeeds(rig.startingWith(lost), "pause", CLUSTER);
                var listed = succeeds(List.of(rig.other(lost)), "list");
                gaps.add(since(start));
                assertThat(listed).contains(CLUSTER, "pg-1", "pg-" + EMPTY_CLUSTERS);
                succeeds(List.of(rig.other(lost)), "resume", CLUSTER);
                lost.machine().signal("CONT");
                assertThat(lost.awaitExit(EXIT)).hasValue(fault == Fault.KILLED ? 137 : 1);
            } finally {
                lost.machine().signal("CONT");
                lost.machine().cut(false);
            }
            assertThat(rig.other(lost).isRunning()).isTrue();
            restore();
            assertThat(lost.api().cluster().epoch()).as("no failover").isEqualTo(epoch);
            assertThat(lost.api().verify().holds()).isTrue();
        }
        System.out.printf("API gap, %s: %s%n", fault, gaps);
        assertThat(gaps).allSatisfy(gap -> assertThat(gap).isLessThan(API_GAP));
    }

    @Test
    void aPauseOfFiveSecondsDownsNeither() throws Exception {
        for (var node : rig.nodes()) {
            node.machine().signal("STOP");
            rig.time.sleep(Duration.ofSeconds(5));
            node.machine().signal("CONT");
            assertThat(node.awaitExit(Duration.ofSeconds(12))).isEmpty();
            assertThat(rig.nodes()).allMatch(each -> each.api().isReady());
        }
    }

    @Test
    void ofTwoThatReachEverythingButEachOtherOneContinues() throws Exception {
        var first = rig.nodes().getFirst();
        var second = rig.nodes().getLast();
        first.machine().block(second.machine().address(), true);
        try {
            rig.await("one exits", () -> !first.isRunning() || !second.isRunning());
            var loser = first.isRunning() ? second : first;
            loser.start();
            // Longer than the lease is held, and than a starting orchestrator waits for a heartbeat.
            assertThat(rig.time.await(Duration.ofSeconds(30), loser.api()::isReady))
                    .as("a second cluster")
                    .isFalse();
            pauseAndResume(rig.startingWith(loser));
        } finally {
            first.machine().block(second.machine().address(), false);
        }
        rig.startAll();
    }

    @Test
    void aRollingRestartFailsNoCommandAndSkipsNoEvent() throws Exception {
        var followed = new StringWriter();
        var follower = Thread.ofVirtual()
                .start(() -> rig.matriarch(rig.nodes(), followed, "events", CLUSTER, "--follow", "--output", "json"));
        var pausedBefore = count("cluster-paused");
        var running = new AtomicBoolean(true);
        var commands = inBackground(() -> {
            var rounds = 0L;
            for (; running.get(); rounds++) {
                var servers = rounds % 2 == 0 ? rig.nodes() : rig.nodes().reversed();
                pauseAndResume(servers);
                succeeds(servers, "list");
                rig.time.sleep(Duration.ofMillis(100));
            }
            return rounds;
        });
        try {
            for (var round = 0; round < 4; round++) {
                var node = rig.nodes().get(round % 2);
                node.terminate();
                assertThat(node.awaitExit(EXIT)).hasValue(SIGTERM_EXIT);
                rig.startAll();
                // Until the first shards have been moved back.
                rig.time.sleep(Duration.ofSeconds(11));
            }
        } finally {
            running.set(false);
        }
        long rounds = commands.get();
        System.out.printf("commands during four restarts: %d%n", 3 * rounds);
        assertThat(count("cluster-paused") - pausedBefore).isEqualTo(rounds).isGreaterThan(20);
        assertFollows(followed, follower);
    }

    @Test
    void followingEventsAndWaitingForASwitchoverOutliveTheirServer() throws Exception {
        var lost = rig.owner();
        var oldPrimary = rig.primary();
        var followed = new StringWriter();
        var follower = Thread.ofVirtual()
                .start(() -> rig.matriarch(
                        rig.startingWith(lost), followed, "events", CLUSTER, "--follow", "--output", "json"));
        var told = new StringWriter();
        var switchover = inBackground(() -> rig.matriarch(rig.startingWith(lost), told, "switchover", CLUSTER));
        rig.await("the switchover is accepted", () -> !told.toString().isEmpty() || switchover.isDone());
        lost.machine().signal("STOP");
        try {
            assertThat(switchover.get().exitCode()).as("%s", switchover.get()).isZero();
            assertThat(told.toString().lines()).doesNotHaveDuplicates();
            assertThat(rig.primary()).isNotSameAs(oldPrimary);
            pauseAndResume(rig.startingWith(lost));
            assertFollows(followed, follower);
        } finally {
            lost.kill();
        }
    }

    @Test
    void aCommandSentToBothWithOneKeyRunsOnce() throws Exception {
        var before = count("cluster-paused");
        try (var http = HttpClient.newHttpClient()) {
            var sent =
                    rig.nodes().stream().map(node -> pauseWithKey(http, node)).toList();
            var first = sent.getFirst().get();
            assertThat(first.statusCode()).isEqualTo(200);
            assertThat(sent.getLast().get().body()).isEqualTo(first.body());

            succeeds(rig.nodes(), "resume", CLUSTER);
            rig.nodes().getFirst().kill();
            assertThat(pauseWithKey(http, rig.nodes().getLast()).get().body()).isEqualTo(first.body());
        }
        assertThat(count("cluster-paused")).isEqualTo(before + 1);
    }

    @Test
    void theLastSeedStartsAloneAfterBothWereKilled() throws Exception {
        for (var node : rig.nodes()) {
            node.kill();
        }
        var last = rig.nodes().getLast();
        last.start();
        rig.await("the last seed is ready", last.api()::isReady);
        pauseAndResume(rig.nodes());
    }

    @Test
    void thePrimaryIsReplacedWithinRtoWhenItsOrchestratorIsLostWithIt() throws Exception {
        var gaps = new ArrayList<Duration>();
        for (var round = 0; round < 3; round++) {
            var lost = rig.owner();
            var primary = rig.primary();
            var standbys = rig.lab.hosts().stream()
                    .filter(host -> !host.equals(primary))
                    .toList();
            var start = rig.time.ticker().nanos();
            lost.machine().cut(true);
            lost.kill();
            primary.crash();
            try {
                rig.await("writes", () -> rig.acceptsWrites(standbys));
                gaps.add(since(start));
            } finally {
                lost.machine().cut(false);
                primary.boot();
            }
            restore();
        }
        System.out.printf("write gap, orchestrator and primary lost together: %s%n", gaps);
        assertThat(gaps)
                .allSatisfy(gap -> assertThat(gap).isLessThan(rig.lab.settings().rto()));
    }

    @Test
    void withoutEtcdTheSurvivorExitsAndContinuesAfterItsRestart() throws Exception {
        var survivor = rig.nodes().getFirst();
        rig.lab.etcdAddresses().forEach(etcd -> survivor.machine().block(etcd, true));
        try {
            rig.other(survivor).kill();
            assertThat(survivor.awaitExit(EXIT)).hasValue(1);
            survivor.start();
            rig.await("the survivor is ready", survivor.api()::isReady);
            pauseAndResume(rig.nodes());
        } finally {
            rig.lab.etcdAddresses().forEach(etcd -> survivor.machine().block(etcd, false));
        }
    }

    @Test
    void threeWithoutEtcdEndpointsContinueByMajority() throws Exception {
        usualSetup = false;
        rig.configure(3, journal, SPARE_JOURNAL, "matriarch.etcd.endpoints = null");
        rig.startAll();
        rig.nodes().getFirst().kill();
        var rest = rig.nodes().subList(1, 3);
        var remaining =
                "orchestrators: " + rest.stream().map(TestOrchestrator::seed).toList();
        rig.await(
                "the first is removed",
                () -> rest.stream().allMatch(node -> node.log().stream().anyMatch(line -> line.endsWith(remaining))));
        assertThat(rest).allMatch(node -> node.api().isReady());
        rig.startAll();
    }

    private void assertFollows(StringWriter followed, Thread follower) throws InterruptedException {
        var all = succeeds(rig.nodes(), "events", CLUSTER, "--output", "json");
        rig.await(
                "the follower has caught up",
                () -> followed.toString().length() >= all.length() || !follower.isAlive());
        follower.interrupt();
        assertThat(followed.toString()).startsWith(all);
    }

    private static CompletableFuture<HttpResponse<String>> pauseWithKey(HttpClient http, TestOrchestrator node) {
        return http.sendAsync(
                HttpRequest.newBuilder(node.api().base().resolve("/v1/clusters/%s/pause".formatted(CLUSTER)))
                        .header("Authorization", "Bearer " + TestOrchestrator.TOKEN)
                        .header("Idempotency-Key", "once")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private long count(String eventType) {
        return succeeds(rig.nodes(), "events", CLUSTER, "--output", "json")
                .lines()
                .filter(line -> line.contains('"' + eventType + '"'))
                .count();
    }

    private void pauseAndResume(List<TestOrchestrator> servers) {
        succeeds(servers, "pause", CLUSTER);
        succeeds(servers, "resume", CLUSTER);
    }

    private String succeeds(List<TestOrchestrator> servers, String... arguments) {
        var result = rig.matriarch(servers, arguments);
        assertThat(result.exitCode())
                .as("%s: %s", List.of(arguments), result.err())
                .isZero();
        return result.out();
    }

    private Duration since(long nanos) {
        return Duration.ofMillis((rig.time.ticker().nanos() - nanos) / 1_000_000);
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }
}
