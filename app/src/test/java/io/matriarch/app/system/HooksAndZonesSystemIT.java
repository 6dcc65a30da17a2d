package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.WebhookReceiver;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.secret.KeyTransfer;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster in quorum mode with callbacks, a webhook, and its hosts in the zones a, a and b. Prints the times of its
 * failovers. Needs root.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // made before all tests
final class HooksAndZonesSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxhz", "10.97.40");
    private static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));
    private static final String EVENTS = "failover, switchover, instance-task";

    /** Notes its arguments in its working directory, and never ends while the file {@code slow} is there. */
    private static final String CALLBACK = "/bin/sh -c 'echo $* >> calls; test ! -e slow || sleep 600' sh";

    private final RealTime time = RealTime.real();
    private Lab lab;
    private WebhookReceiver receiver;

    @BeforeAll
    void build() throws Exception {
        var defaults = ClusterSettings.defaults();
        lab = Lab.build(NET, defaults.withRtoAndRpo(defaults.rto(), 0), 3, time, _ -> {});
        receiver = new WebhookReceiver(NET);
        lab.orchestrator().kill();
        Files.writeString(FILES.configuration(), receiver.setting(EVENTS), StandardOpenOption.APPEND);
        lab.orchestrator().start();
        await("the database", () -> answers(1, "select 1 from pg_database where datname = 'live'", "1"));
        try (var connection = ServiceClients.connect(lab.url(host(1)), lab.login());
                var statement = connection.createStatement()) {
            statement.execute("create table seen (n serial)");
        }
        apply("4MB");
        awaitSynchronous(1, "pg-live-3");
    }

    @AfterAll
    void close() {
        if (receiver != null) {
            receiver.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    private void apply(String workMem) throws IOException {
        var settings = Stream.of("start", "stop", "restart", "reload", "role_change")
                .map(action -> "        pg_callback_on_%s: \"%s\"%n".formatted(action, CALLBACK))
                .collect(Collectors.joining(
                        "", "", "        pg_cross_zone_sync: require\n        pg_preferred_zone: a\n"));
        var inventory = Files.readString(FILES.inventory())
                .replaceAll("pg_seq: [12],", "$0 zone: a,")
                .replace("pg_seq: 3,", "pg_seq: 3, zone: b,")
                .replace("max_connections: 60", "max_connections: 60, work_mem: " + workMem);
        lab.api().apply("hooks.yml", inventory + settings);
    }

    @Test
    @Order(1)
    void callbacksGetPatronisArguments() throws Exception {
        await(
                "the first reload",
                () -> IntStream.rangeClosed(1, 3).allMatch(seq -> !calls(seq).isEmpty()) && lab.isHealthy());
        forgetCalls();

        apply("5MB");
        awaitCalls(1, "on_reload primary pg-live");
        awaitCalls(2, "on_reload replica pg-live");
        await("the end of the rollout", lab::isHealthy);
        forgetCalls();

        lab.api().restart(host(2).instance());
        awaitCalls(2, "on_restart replica pg-live");
        await("the restarted standby", lab::isHealthy);
        forgetCalls();

        lab.api().switchover();
        awaitCalls(2, "on_role_change primary pg-live");
        awaitCalls(1, "on_stop primary pg-live", "on_role_change replica pg-live");
        awaitSynchronous(2, "pg-live-3");
        assertThat(calls(3)).isEmpty();
    }

    @Test
    @Order(2)
    void hungCallbacksAndAHungEndpointDelayNoFailover() throws Exception {
        var usual = failOver();
        receiver.hang(true);
        for (var host : lab.hosts()) {
            Files.createFile(FILES.node(host.instance()).resolve("slow"));
        }
        forgetCalls();
        for (var host : lab.hosts()) {
            host.killAgent();
            await(
                    "on_start from the next agent of " + host,
                    () -> !calls(host.instance().seq()).isEmpty() && lab.isHealthy());
        }
        lab.api()
                .restart(lab.hosts().stream()
                        .filter(host -> !host.equals(primary()))
                        .findFirst()
                        .orElseThrow()
                        .instance());
        await("a hung request", () -> receiver.unanswered() > 0 && lab.isHealthy());
        awaitSettledSet();

        var hindered = failOver();

        System.out.printf("failover after the loss of the primary's host: %s, with hung hooks %s%n", usual, hindered);
        assertThat(hindered).isLessThan(usual.plusSeconds(2));
        assertThat(calls(primary().instance().seq())).last().isEqualTo("on_role_change primary pg-live");
        for (var host : lab.hosts()) {
            Files.delete(FILES.node(host.instance()).resolve("slow"));
        }
    }

    /** The endpoint still hangs, so events are waiting. */
    @Test
    @Order(3)
    void eventsThatWaitedArriveInOrderFromARestoredJournal(@TempDir Path directory) throws Exception {
        var before = receiver.deliveries().size();
        lab.orchestrator().kill();
        var journal = JournalConfig.inFile(FILES.orchestrator().resolve("journal"));
        var backup = new BackupFile(directory.resolve("backup"));
        backup.create(out -> JournalCopy.backup(journal, out, Progress.NONE), false, Progress.NONE);
        Files.delete(FILES.orchestrator().resolve("journal.mv.db"));
        JournalCopy.restore(
                backup,
                journal,
                new KeyTransfer(Optional.empty(), journal.keyFile().path(), new SecureRandom()),
                Optional.empty(),
                Progress.NONE);
        receiver.hang(false);
        lab.orchestrator().start();

        var chosen = lab.api().events(1).events().stream()
                .filter(event -> event.get("type").asText().matches("(failover|switchover|instance-task)-.*"))
                .map(event -> event.get("sequence").asLong())
                .toList();
        await("all events", () -> receiver.sequences().containsAll(chosen));
        assertThat(before).isPositive().isLessThan(chosen.size());
        assertThat(receiver.deliveries())
                .allMatch(WebhookReceiver.Delivery::signed)
                .map(WebhookReceiver.Delivery::sequence)
                .isEqualTo(chosen);
    }

    @Test
    @Order(4)
    void theLossOfThePrimarysZoneAndTheOrchestratorLosesNoWrite() throws Exception {
        await("a healthy cluster", lab::isHealthy);
        if (primary().equals(host(3))) {
            lab.api().switchover();
            await(
                    "a primary in the preferred zone",
                    () -> lab.isHealthy() && !primary().equals(host(3)));
        }
        awaitSynchronous(primary().instance().seq(), "pg-live-3");
        var acknowledged = new AtomicInteger();
        var url = lab.url(primary());
        var writer = Thread.ofVirtual().start(() -> write(url, acknowledged));
        await("writes", () -> acknowledged.get() > 0);

        // Without the setting, the standby beside the primary would go on acknowledging.
        host(3).drop(primary().address(), false, true);
        var primaryAddress = primary().address();
        time.sleep(Duration.ofMillis(300));
        lab.orchestrator().kill();
        var start = time.ticker().nanos();
        host(1).crash();
        host(2).crash();
        host(3).drop(primaryAddress, false, false);
        await("the promotion", () -> answers(3, "select pg_is_in_recovery()", "f"));
        System.out.printf(
                "promoted %d ms after the loss of zone and orchestrator%n",
                (time.ticker().nanos() - start) / 1_000_000);
        writer.join();

        try (var connection = ServiceClients.connect(lab.url(host(3)), lab.login())) {
            assertThat(ServiceClients.ask(connection, "select count(*) from seen where n = " + acknowledged.get()))
                    .isEqualTo("1");
        }
        try (var clients = new ServiceClients(lab.url(host(3)), ServiceClients.WRITE, 1)) {
            await(
                    "a commit that waits",
                    () -> answers(
                            3,
                            "select count(*) from pg_stat_activity where wait_event = 'SyncRep' and usename = 'live'",
                            "1"));
            var back = Instant.now();
            host(1).boot();
            lab.startAgent(host(1));
            await("writes again", () -> clients.areServedSince(back, Set.of("pg-live-3")));
        }
    }

    private void write(String url, AtomicInteger acknowledged) {
        try (var connection = ServiceClients.connect(url, lab.login())) {
            connection.setNetworkTimeout(Runnable::run, 3_000);
            while (true) {
                acknowledged.set(Integer.parseInt(
                        ServiceClients.ask(connection, "insert into seen default values returning n")));
            }
        } catch (SQLException lost) {
            System.out.printf("the writer ended after row %s: %s%n", acknowledged, lost.getMessage());
        }
    }

    /** From the crash of the primary's host to the first commit on its successor. */
    private Duration failOver() throws Exception {
        var failed = primary();
        var clients = lab.hosts().stream()
                .filter(host -> !host.equals(failed))
                .map(host -> new ServiceClients(lab.url(host), ServiceClients.WRITE, 1))
                .toList();
        var names = lab.hosts().stream().map(LabHost::toString).collect(Collectors.toSet());
        failed.crash();
        var start = Instant.now();
        await("a commit", () -> clients.stream().anyMatch(client -> client.areServedSince(start, names)));
        var took = Duration.between(start, Instant.now());
        clients.forEach(ServiceClients::close);
        failed.boot();
        await("the old primary as a standby", lab::isHealthy);
        awaitSettledSet();
        return took;
    }

    private void awaitSettledSet() throws InterruptedException {
        var seq = primary().instance().seq();
        awaitSynchronous(seq, seq == 3 ? "pg-live-1,pg-live-2" : "pg-live-3");
    }

    /** Also waits until the agent has had the time to remove the former set from etcd. */
    private void awaitSynchronous(int primary, String standbys) throws InterruptedException {
        var query =
                "select string_agg(split_part(application_name, '@', 1), ',' order by application_name) from pg_stat_replication where sync_state = 'quorum'";
        await("the synchronous standbys " + standbys, () -> lab.isHealthy() && answers(primary, query, standbys));
        time.sleep(Duration.ofSeconds(2));
    }

    private void awaitCalls(int seq, String... expected) throws InterruptedException {
        await(List.of(expected) + " on " + host(seq), () -> calls(seq).size() >= expected.length);
        assertThat(calls(seq)).containsExactly(expected);
    }

    private List<String> calls(int seq) {
        try {
            return Files.readAllLines(FILES.node(host(seq).instance()).resolve("calls"));
        } catch (IOException none) {
            return List.of();
        }
    }

    private void forgetCalls() throws IOException {
        for (var host : lab.hosts()) {
            Files.deleteIfExists(FILES.node(host.instance()).resolve("calls"));
        }
    }

    private boolean answers(int seq, String query, String expected) {
        return host(seq).ask(query).equals(Optional.of(expected));
    }

    private LabHost host(int seq) {
        return lab.hosts().get(seq - 1);
    }

    private LabHost primary() {
        return host(InstanceId.parse(lab.holder()).seq());
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!time.await(Duration.ofSeconds(90), condition)) {
            throw new AssertionError("timed out waiting for %s; the logs are in %s".formatted(what, lab.keepLogs()));
        }
    }
}
