package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The disks of three members fill together while clients write and read. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class FillingDisksSystemIT {

    private static final String OVERRIDE = "set default_transaction_read_only = off";
    private static final String BULK = "insert into bulk select repeat('x', 1000) from generate_series(1, 1000)";

    private final OperatedLab site = new OperatedLab(
            new LabNetwork("mxfd", "10.97.131"), ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), 0));
    private final List<LabHost> hosts = site.lab.hosts();
    private final ConcurrentLinkedQueue<String> failedReads = new ConcurrentLinkedQueue<>();
    private final AtomicLong reads = new AtomicLong();
    private volatile boolean loaded = true;

    FillingDisksSystemIT() throws Exception {}

    @AfterEach
    void remove() {
        site.close();
    }

    @Test
    void readsGoOnAndWritesReturnUnaided() throws Exception {
        site.query(WriteLedger.TABLE + "; select 1");
        site.query("create table bulk (filler text); select 1");
        var from = site.mark();
        try (var ledger = new WriteLedger(site.lab)) {
            fillTogether(hosts.getFirst());
            execute(hosts.getFirst(), OVERRIDE, "drop table bulk");
            awaitWrite(ledger);

            for (var host : hosts.reversed()) {
                leave(host, 100);
            }
            awaitRefusal(hosts.getFirst());
            Files.delete(disk(hosts.getLast()).resolve("filler-100"));
            Files.delete(disk(hosts.getLast()).resolve("filler-450"));
            site.await(
                    "a switchover by the agents",
                    () -> hosts.getLast().ask("select pg_is_in_recovery()").equals(Optional.of("f")));
            awaitWrite(ledger);
            assertThat(ledger.missingOn(hosts.getLast())).isEmpty();
        }
        site.lab.orchestrator().start();
        site.awaitHealth();
        site.await("the stages in the journal", () -> stages(from).contains("writes-resumed"));
        assertThat(site.succeed("events", site.cluster)).contains("the disk is almost full on " + hosts.getFirst());
        assertThat(stages(from))
                .containsSubsequence("filling", "cleaning-up", "writes-refused", "writes-resumed", "writes-refused");
        assertThat(site.events(from, "leader-suspected")).isEmpty();
        assertThat(site.matriarch("sla", site.cluster).out()).contains("refused");
    }

    /** Ends with no orchestrator, a new agent on the primary, and writes refused. */
    private void fillTogether(LabHost primary) throws Exception {
        var started = hosts.stream().map(OperatedLab::startTime).toList();
        for (var host : hosts) {
            site.await("the reserve", () -> Files.exists(disk(host).resolve(host + ".reserve")));
            leave(host, 450);
        }
        var rotated = Files.writeString(disk(primary).resolve("logs/postgresql.log.1"), "old");
        var quarantined = Files.writeString(
                Files.createDirectories(disk(hosts.get(1)).resolve("quarantine"))
                        .resolve("000000010000000000000001"),
                "commits");
        try (var clients = Executors.newCachedThreadPool()) {
            try {
                hosts.forEach(host -> clients.execute(() -> read(host)));
                clients.execute(() -> write(primary, BULK));
                clients.execute(() -> write(primary, OVERRIDE, BULK));
                site.await(
                        "a forecast",
                        () -> metrics(primary)
                                .matches("(?s).*\nmatriarch_disk_full_in_seconds[^\n]*cause=[^\n]*} \\d+\n.*"));
                assertThat(site.matriarch("risk", site.cluster).out())
                        .contains("disk-filling", "will be full in about", "cause: ");
                awaitRefusal(primary);
                assertThat(site.matriarch("risk", site.cluster).out())
                        .contains("writes are refused until", "cause: tables and indexes");

                site.lab.orchestrator().kill();
                var pid = disk(primary).resolve("agent/agent.pid").toFile();
                var written = pid.lastModified();
                site.lab.startAgent(primary);
                site.await("the agent's replacement", () -> pid.lastModified() > written);
                awaitRefusal(primary);
                var size = bulkBytes(primary);
                site.lab.time().sleep(Duration.ofSeconds(5));
                assertThat(bulkBytes(primary))
                        .as("with a writer that overrides the refusal")
                        .isEqualTo(size);
            } finally {
                loaded = false;
            }
        }
        assertThat(failedReads).isEmpty();
        assertThat(reads).hasValueGreaterThan(100);
        assertThat(hosts.stream().map(OperatedLab::startTime)).isEqualTo(started);
        assertThat(rotated).doesNotExist();
        assertThat(quarantined).exists();
    }

    private String bulkBytes(LabHost host) throws SQLException {
        try (var connection = ServiceClients.connect(site.lab.url(host), site.lab.login())) {
            return ServiceClients.ask(connection, "select pg_relation_size('bulk')");
        }
    }

    private void read(LabHost host) {
        try (var connection = ServiceClients.connect(site.lab.url(host) + "?socketTimeout=5", site.lab.login())) {
            while (loaded) {
                ServiceClients.ask(connection, "select exists (select from bulk)");
                reads.incrementAndGet();
                site.lab.time().sleep(Duration.ofMillis(50));
            }
        } catch (SQLException | InterruptedException failed) {
            failedReads.add(host + ": " + failed);
        }
    }

    private void write(LabHost host, String... statements) {
        while (loaded) {
            try {
                site.lab.time().sleep(Duration.ofMillis(50));
                execute(host, statements);
            } catch (SQLException refused) {
                // It tries again, as an application would.
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private void execute(LabHost host, String... statements) throws SQLException {
        try (var connection = ServiceClients.connect(site.lab.url(host) + "?socketTimeout=20", site.lab.login());
                var statement = connection.createStatement()) {
            for (var sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** One that lasts: removing WAL may end the first ones. */
    private void awaitRefusal(LabHost host) throws InterruptedException {
        var ticker = site.lab.time().ticker();
        var acceptedAt = new AtomicLong(ticker.nanos());
        site.await("refused writes", () -> {
            if (!metrics(host).matches("(?s).*\nmatriarch_disk_writes_refused[^\n]*} 1\n.*")) {
                acceptedAt.set(ticker.nanos());
            }
            return ticker.nanos() - acceptedAt.get() > Duration.ofSeconds(6).toNanos();
        });
        assertThatThrownBy(() -> execute(host, ServiceClients.WRITE)).hasMessageContaining("read-only transaction");
    }

    private void awaitWrite(WriteLedger ledger) throws InterruptedException {
        var since = ledger.now();
        site.await("a write", () -> ledger.firstAfter(since).isPresent());
    }

    private List<String> stages(long from) {
        return site.events(from, "disk-stage-reached").stream()
                .filter(event -> event.findPath("instance")
                        .asText()
                        .equals(hosts.getFirst().toString()))
                .map(event -> event.findPath("stage")
                        .asText()
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-'))
                .toList();
    }

    private String metrics(LabHost host) {
        try (var body = URI.create("http://%s:%d/metrics"
                        .formatted(host.address(), site.lab.settings().restPort()))
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException noAgent) {
            return "";
        }
    }

    private Path disk(LabHost host) {
        return site.lab.files().node(host.instance());
    }

    private void leave(LabHost host, long megabytes) {
        var bytes = disk(host).toFile().getUsableSpace() - (megabytes << 20);
        host.run(List.of("fallocate", "-l", Long.toString(bytes), disk(host) + "/filler-" + megabytes));
    }
}
