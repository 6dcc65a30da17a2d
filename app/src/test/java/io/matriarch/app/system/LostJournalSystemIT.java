package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A running cluster is adopted by an old journal and by an empty one. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class LostJournalSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxlj", "10.97.14");
    private static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));
    private static final Path JOURNAL = FILES.orchestrator().resolve("journal.mv.db");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String PASSWORDS =
            "select string_agg(rolname || '=' || rolpassword, ' ' order by rolname) from pg_authid";

    /** Longer than it takes a node supervisor to repeat its assignment. */
    private static final Duration BEFORE_APPLY = Duration.ofSeconds(17);

    private final RealTime time = RealTime.real();

    /** What an adoption must not change. */
    private record Facts(
            String primary, List<String> startTimes, String passwords, String workMem, String synchronousStandbys) {}

    @ParameterizedTest(name = "pg_rpo {0}")
    @ValueSource(longs = {0, 1 << 20})
    void adoptsTheClusterAsItIs(long rpoBytes, @TempDir Path directory) throws Exception {
        var defaults = ClusterSettings.defaults();
        try (var lab = Lab.build(NET, defaults.withRtoAndRpo(defaults.rto(), rpoBytes), 3, time, _ -> {})) {
            createTable(lab);
            var backup = directory.resolve("backup");
            matriarch(lab, "journal", "backup", backup.toString());
            switchOverAndFailOver(lab);

            var facts = facts(lab);
            restartWith(lab, backup);
            await(lab, "adoption without apply", () -> eventTypes(lab).contains("cluster-adopted") && lab.isHealthy());
            assertThat(facts(lab)).isEqualTo(facts);

            changeInventory(lab);
            facts = facts(lab);
            try (var clients = new ServiceClients(lab.url(primary(lab)), ServiceClients.WRITE, 2)) {
                awaitWrites(lab, clients);
                var configurations = configurations(lab);
                restartWith(lab, backup);
                await(lab, "the finding", () -> eventTypes(lab).contains("journal-outdated"));
                time.sleep(BEFORE_APPLY);
                assertThat(matriarch(lab, "list")).contains("unmanaged", "matriarch apply");
                assertThat(configurations(lab)).isEqualTo(configurations);
                assertThat(facts(lab)).isEqualTo(facts);
                assertAdoptedByApply(lab, facts);

                lab.orchestrator().kill();
                Files.delete(JOURNAL);
                lab.orchestrator().start();
                assertAdoptedByApply(lab, facts);
                awaitWrites(lab, clients);
                assertThat(clients.failures()).isEmpty();
            }
            switchOverAndFailOver(lab);
            lab.orchestrator().kill();
            lab.orchestrator().start();
            await(lab, "a restart that needs no adoption", lab::isHealthy);
            assertThat(facts(lab).passwords()).isEqualTo(facts.passwords());
            assertThat(eventTypes(lab)).containsOnlyOnce("journal-outdated", "cluster-adopted");
            matriarch(lab, "replay", lab.cluster().value(), "--verify");
        }
    }

    @ParameterizedTest(name = "pg_rpo {0}, primary lost too: {1}")
    @CsvSource({"0, true", "1048576, false"})
    void adoptsAClusterOfTheFirstRelease(long rpoBytes, boolean primaryIsLost) throws Exception {
        var defaults = ClusterSettings.defaults();
        try (var lab =
                Lab.build(releasedJar(), NET, defaults.withRtoAndRpo(defaults.rto(), rpoBytes), 3, time, _ -> {})) {
            createTable(lab);
            switchOver(lab);
            var primary = primary(lab);
            var facts = facts(lab);
            lab.orchestrator().kill();
            Files.delete(JOURNAL);
            if (!primaryIsLost) {
                lab.orchestrator().start();
                assertAdoptedByApply(lab, facts);
                return;
            }
            primary.crash();
            lab.orchestrator().start();
            matriarch(lab, "apply", FILES.inventory().toString(), "--no-wait");
            await(lab, "a failover", () -> eventTypes(lab).contains("failover-completed"));
            primary.boot();
            await(lab, "the old primary rejoins", lab::isHealthy);
            assertThat(facts(lab).passwords()).isEqualTo(facts.passwords());
            assertThat(primary(lab)).isNotEqualTo(primary);
            System.out.println(matriarch(lab, "events", lab.cluster().value()));
            matriarch(lab, "replay", lab.cluster().value(), "--verify");
        }
    }

    @Test
    void aRemovedClusterComesBackWithItsLatestHistory() throws Exception {
        try (var lab = Lab.build(NET, ClusterSettings.defaults(), 3, time, _ -> {})) {
            var cluster = lab.cluster().value();
            var inventory = FILES.inventory().toString();
            var stale = primary(lab);
            stale.crash();
            await(lab, "a failover", () -> eventTypes(lab).contains("failover-completed"));
            var latest = primary(lab);
            latest.ask("create table orders as select generate_series(1, 1000) n");
            matriarch(lab, "remove", cluster);
            stale.boot();

            matriarch(lab, "apply", inventory, "--timeout", "2m");

            await(lab, "a healthy cluster", lab::isHealthy);
            assertThat(primary(lab)).isEqualTo(latest);
            assertThat(lab.hosts()).allMatch(LostJournalSystemIT::hasOrders);
            assertThat(eventTypes(lab)).containsOnlyOnce("bootstrap-started");

            // An operator goes on with a member that lacks the last commit, while the primary's host is down.
            stale.crash();
            latest.ask("create table later as select 1");
            matriarch(lab, "remove", cluster);
            latest.crash();
            stale.boot();
            matriarch(lab, "apply", inventory, "--no-wait");
            awaitListed(lab, latest + ", which may have a later history");
            await(
                    lab,
                    "the stale member's report",
                    () -> lab.api().cluster().rows().stream()
                            .anyMatch(row -> row.instance().equals(stale.toString())
                                    && row.timeline().isPresent()));
            assertThat(matriarch(lab, "failover", cluster, "--force", "--candidate", stale.toString(), "--dry-run"))
                    .contains("promote " + stale, "any commit that only another member has");
            matriarch(lab, "failover", cluster, "--force", "--candidate", stale.toString());
            await(
                    lab,
                    "a primary",
                    () -> stale.ask("select pg_is_in_recovery()").equals(Optional.of("f")));
            latest.boot();

            awaitListed(lab, "--candidate %s` promotes this copy".formatted(latest));
            await(
                    lab,
                    "the kept commit",
                    () -> latest.ask("select count(*) from later").equals(Optional.of("1")));
            matriarch(lab, "failover", cluster, "--force", "--candidate", latest.toString());
            await(
                    lab,
                    "a healthy cluster",
                    () -> lab.isHealthy() && primary(lab).equals(latest));
            assertThat(lab.hosts())
                    .allMatch(host -> host.ask("select count(*) from later").equals(Optional.of("1")));
            System.out.println(matriarch(lab, "events", cluster));
            matriarch(lab, "replay", cluster, "--verify");
        }
    }

    private static boolean hasOrders(LabHost host) {
        return host.ask("select count(*) from orders").equals(Optional.of("1000"));
    }

    private void awaitListed(Lab lab, String words) throws InterruptedException {
        await(
                lab,
                words,
                () -> lab.api().cluster().rows().stream()
                        .anyMatch(row -> row.note().orElse("").contains(words)));
    }

    private void assertAdoptedByApply(Lab lab, Facts before) throws Exception {
        System.out.println(matriarch(lab, "apply", FILES.inventory().toString(), "--timeout", "2m"));
        await(lab, "all agents are managed", lab::isHealthy);
        System.out.println(matriarch(lab, "events", lab.cluster().value()));

        assertThat(facts(lab)).isEqualTo(before);
        assertThat(lab.api().cluster().leader()).contains(before.primary());
        assertThat(eventTypes(lab))
                .contains("cluster-adopted")
                .doesNotContain("failover-started", "switchover-started", "instance-task-started");
        matriarch(lab, "replay", lab.cluster().value(), "--verify");
    }

    private void changeInventory(Lab lab) throws Exception {
        var changed = Files.readString(FILES.inventory())
                .replace("max_connections: 60", "max_connections: 60, work_mem: 7MB")
                .replace("pg_users: [", "pg_users: [ { name: later, password: added-after-the-backup },");
        Files.writeString(FILES.inventory(), changed);
        matriarch(lab, "apply", FILES.inventory().toString());
        assertThat(facts(lab).workMem()).isEqualTo("7MB");
    }

    private void restartWith(Lab lab, Path backup) throws Exception {
        lab.orchestrator().kill();
        Files.delete(JOURNAL);
        matriarch(
                lab,
                "journal",
                "restore",
                backup.toString(),
                "--config",
                FILES.configuration().toString());
        lab.orchestrator().start();
    }

    private void switchOver(Lab lab) throws InterruptedException {
        await(lab, "a healthy cluster", lab::isHealthy);
        var before = lab.api().cluster().leader();
        lab.api().switchover();
        await(
                lab,
                "a switchover",
                () -> lab.isHealthy() && !lab.api().cluster().leader().equals(before));
        awaitSynchronousStandbys(lab);
    }

    /** Ends with another primary than the declared one. */
    private void switchOverAndFailOver(Lab lab) throws InterruptedException {
        switchOver(lab);
        var failed = primary(lab);
        failed.crash();
        await(lab, "a failover", () -> !lab.api().cluster().leader().equals(Optional.of(failed.toString())));
        failed.boot();
        await(lab, "the old primary rejoins", lab::isHealthy);
        awaitSynchronousStandbys(lab);
        if (primary(lab).equals(lab.hosts().getFirst())) {
            switchOver(lab);
        }
    }

    private void awaitSynchronousStandbys(Lab lab) throws InterruptedException {
        var expected = Optional.of(lab.settings().rpoBytes() == 0 ? "2" : "0");
        await(
                lab,
                "the synchronous standbys",
                () -> primary(lab)
                        .ask("select count(*) from pg_stat_replication where sync_state = 'quorum'")
                        .equals(expected));
    }

    private void createTable(Lab lab) throws Exception {
        await(
                lab,
                "the database",
                () -> primary(lab)
                        .ask("select 1 from pg_database where datname = 'live'")
                        .equals(Optional.of("1")));
        try (var connection = ServiceClients.connect(lab.url(primary(lab)), lab.login());
                var statement = connection.createStatement()) {
            statement.execute("create table seen (at timestamptz default now())");
        }
    }

    private void awaitWrites(Lab lab, ServiceClients clients) throws InterruptedException {
        var now = Instant.now();
        var primary = Set.of(primary(lab).toString());
        await(lab, "writes", () -> clients.areServedSince(now, primary));
    }

    private void await(Lab lab, String what, BooleanSupplier condition) throws InterruptedException {
        if (!time.await(LIMIT, condition)) {
            throw new AssertionError("timed out waiting for %s; the logs are in %s: %s"
                    .formatted(what, lab.keepLogs(), lab.api().cluster()));
        }
    }

    private static LabHost primary(Lab lab) {
        var holder = lab.holder();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(holder))
                .findFirst()
                .orElseThrow();
    }

    private static Facts facts(Lab lab) {
        var primary = primary(lab);
        return new Facts(
                primary.toString(),
                lab.hosts().stream()
                        .map(host ->
                                host.ask("select pg_postmaster_start_time()").orElseThrow())
                        .toList(),
                primary.ask(PASSWORDS).orElseThrow(),
                primary.ask("show work_mem").orElseThrow(),
                primary.ask("show synchronous_standby_names").orElseThrow());
    }

    private static List<String> configurations(Lab lab) throws IOException {
        var files = new ArrayList<String>();
        for (var host : lab.hosts()) {
            files.add(Files.readString(FILES.node(host.instance()).resolve("agent/config.json")));
        }
        return files;
    }

    private static List<String> eventTypes(Lab lab) {
        return lab.api().events(1).events().stream()
                .map(event -> event.get("type").asText())
                .toList();
    }

    /** Runs the command line, which has to succeed, and returns what it printed. */
    private static String matriarch(Lab lab, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-jar",
                OrchestratorProcess.ownJar().toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MATRIARCH_URL", lab.api().base().toString());
        builder.environment().put("MATRIARCH_TOKEN", "live-laboratory");
        return outputOf(builder);
    }

    private static Path releasedJar() throws IOException, InterruptedException {
        var building = new ProcessBuilder("../scripts/released-build", "a4210895");
        return Path.of(outputOf(building.redirectError(ProcessBuilder.Redirect.INHERIT))
                .strip());
    }

    private static String outputOf(ProcessBuilder builder) throws IOException, InterruptedException {
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", builder.command(), output).isZero();
        return output;
    }
}
