package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.JournalServers;
import io.matriarch.app.testing.TestOrchestrator;
import io.matriarch.app.testing.UnmanagedJournal;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two orchestrators lose the primary of their journal while commands run. Needs root. */
@Timeout(600)
final class JournalFailoverSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxjf", "10.97.22");
    private static final String CLUSTER = "pg-live";
    private static final String DATABASE = "live";

    /** From the promotion to the first acknowledged command. */
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    @Test
    void theyReconnectToThePromotedStandbyAndLoseNoAcknowledgedCommand() throws Exception {
        try (var rig = new OrchestratorsLab(NET)) {
            losePrimary(rig, UnmanagedJournal.start(NET, rig.workplace.root().resolve("journal"), DATABASE));
        }
    }

    /** No orchestrator can record anything until the agents have replaced that primary. */
    @Test
    void theJournalMayLiveInTheClusterThatTheyManage() throws Exception {
        try (var rig = new OrchestratorsLab(NET)) {
            var journal = new ManagedJournal(rig);
            rig.moveJournalTo(journal, DATABASE);
            rig.configure(2, journal, DATABASE, "");
            rig.startAll();
            rig.awaitHealthyCluster();
            var api = rig.nodes().getFirst().api();
            var acknowledged = List.of(
                    api.pause().events().getFirst().toString(),
                    api.resume().events().getFirst().toString());
            rig.await(
                    "etcd has the resumed cluster",
                    () -> rig.lab.etcd().holder("/pg/pg-live/decider/base").contains("\"paused\":false"));
            var lost = rig.primary();

            var began = rig.time.ticker().nanos();
            journal.losePrimary();
            var gap = Duration.ofNanos(rig.time.ticker().nanos() - began);
            System.out.printf("without writes after the loss of the journal's primary: %s%n", gap);
            assertThat(gap).isLessThan(rig.lab.settings().rto());
            lost.cut(false);
            lost.boot();
            rig.awaitHealthyCluster();

            var events = rig.matriarch(rig.nodes(), "events", CLUSTER, "--output", "json")
                    .out();
            assertThat(events.lines()).containsAll(acknowledged);
            assertThat(events).contains("agent-decisions-imported").containsOnlyOnce("\"failover-completed\"");

            var before = rig.primary();
            var switchover = rig.matriarch(rig.nodes(), "switchover", CLUSTER);
            assertThat(switchover.exitCode()).as(switchover.toString()).isZero();
            rig.awaitHealthyCluster();
            assertThat(rig.primary()).isNotEqualTo(before);
            assertThat(rig.nodes())
                    .allMatch(node -> node.isRunning() && node.api().verify().holds());
        }
    }

    private record ManagedJournal(OrchestratorsLab rig) implements JournalServers {
        @Override
        public String url(String database) {
            var hosts = rig.lab.hosts().stream().map(LabHost::address).collect(Collectors.joining(","));
            return "jdbc:postgresql://%s/%s?targetServerType=primary".formatted(hosts, database);
        }

        @Override
        public String login() {
            return rig.lab.login();
        }

        @Override
        public void losePrimary() throws InterruptedException {
            var primary = rig.primary();
            primary.cut(true);
            primary.crash();
            var others = rig.lab.hosts().stream()
                    .filter(host -> !host.equals(primary))
                    .toList();
            rig.await("a new primary", () -> rig.acceptsWrites(others));
        }
    }

    private static void losePrimary(OrchestratorsLab rig, JournalServers journal) throws Exception {
        rig.moveJournalTo(journal, DATABASE);
        rig.configure(2, journal, DATABASE, "");
        rig.startAll();
        rig.awaitHealthyCluster();
        var followed = new StringWriter();
        var follower = Thread.ofVirtual()
                .start(() -> rig.matriarch(rig.nodes(), followed, "events", CLUSTER, "--follow", "--output", "json"));
        var acknowledged = new CopyOnWriteArrayList<Acknowledged>();
        var running = new AtomicBoolean(true);
        var commands = Thread.ofVirtual().start(() -> {
            while (running.get()) {
                rig.nodes().forEach(node -> command(rig, node, acknowledged));
            }
        });
        try {
            rig.await("commands before the fault", () -> acknowledged.size() > 20);
            journal.losePrimary();
            var promoted = rig.time.ticker().nanos();
            rig.await(
                    "commands on both orchestrators",
                    () -> rig.nodes().stream()
                            .allMatch(
                                    node -> acknowledged.stream().anyMatch(each -> each.isSentAfter(promoted, node))));
            var gap = Duration.ofNanos(rig.time.ticker().nanos() - promoted);
            System.out.printf("from the promotion of the journal's standby to commands on both: %s%n", gap);
            assertThat(gap).isLessThan(RECOVERY);
        } finally {
            running.set(false);
            commands.join();
        }

        var events = rig.matriarch(rig.nodes(), "events", CLUSTER, "--output", "json")
                .out();
        assertThat(events.lines())
                .containsAll(acknowledged.stream().map(Acknowledged::event).toList());
        rig.await(
                "the follower has caught up",
                () -> followed.toString().length() >= events.length() || !follower.isAlive());
        follower.interrupt();
        assertThat(followed.toString()).startsWith(events);
        assertThat(rig.nodes())
                .allMatch(node -> node.isRunning() && node.api().verify().holds());
    }

    /** @param event as {@code events --output json} prints it */
    private record Acknowledged(TestOrchestrator by, long sentNanos, String event) {
        boolean isSentAfter(long nanos, TestOrchestrator to) {
            return sentNanos - nanos > 0 && by.equals(to);
        }
    }

    private static void command(OrchestratorsLab rig, TestOrchestrator node, List<Acknowledged> acknowledged) {
        var sent = rig.time.ticker().nanos();
        try {
            var answer = node.api().cluster().paused()
                    ? node.api().resume()
                    : node.api().pause();
            answer.events().forEach(event -> acknowledged.add(new Acknowledged(node, sent, event.toString())));
        } catch (InstallationFailure notAcknowledged) {
            // Expected while the journal has no primary.
        }
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
}
