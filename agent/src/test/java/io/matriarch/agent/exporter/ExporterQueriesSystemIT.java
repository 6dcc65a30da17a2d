package io.matriarch.agent.exporter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.UpgradingServers;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.UnixSocketFactory;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The installed postgres_exporter and that of Debian 13, as the agent configures them, on each version of PostgreSQL. It needs root. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class ExporterQueriesSystemIT {

    private static final String DEBIAN_13 = "/var/cache/matriarch-exporters";
    private static final String PROGRAM = PostgresExporter.PROGRAM;
    private static final String ADDRESS = "127.7.63.1";
    private static final String PASSWORD = " a b:c\\d'e@/% ";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final ProgramRunner commands;
    private final SortedMap<Integer, Process> exporters = new TreeMap<>();

    ExporterQueriesSystemIT(@TempDir Path directory) throws IOException {
        var account = OsAccount.switchingTo("postgres");
        account.own(directory);
        this.directory = directory;
        this.commands = new ProgramRunner(account, directory);
    }

    @BeforeAll
    static void download() throws Exception {
        var process = new ProcessBuilder("../scripts/debian-13-program", "/usr/bin/" + PROGRAM, DEBIAN_13)
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 15, 16, 17, 18})
    void serveBoundedSeriesWithoutAnError(int major) throws Exception {
        var bin = UpgradingServers.bin(major);
        var options = "--options=-F -h '' -c max_prepared_transactions=1 -k " + sockets();
        run("mkdir", "-p", sockets());
        run(bin + "/initdb", "--no-sync", "--data-checksums", "--encoding=UTF8", "data");
        Files.writeString(
                directory.resolve("data/pg_hba.conf"), "local all postgres trust\nlocal all all scram-sha-256\n");
        run(bin + "/pg_ctl", "start", "-D", "data", "-l", "log", options);
        try {
            sql("create role dbuser_monitor login in role pg_monitor password $$%s$$".formatted(PASSWORD));
            sql("create schema \"it's %s\"");
            sql("create database legacy encoding 'LATIN1' locale 'C' template template0");
            run(
                    "psql",
                    "-h",
                    sockets(),
                    "-p",
                    "5432",
                    "-d",
                    "legacy",
                    "-Xqc",
                    "create database U&\"caf\\00e9\"",
                    "-c",
                    "create role U&\"gar\\00e7on\"");
            start(PROGRAM, 19630, major);
            start(DEBIAN_13 + "/bin/" + PROGRAM, 19631, major);
            serveAllButStatements();
            showWhatBlocksOthersAndVacuum();
            sql("create extension pg_stat_statements schema \"it's %s\" version '1.7'");
            serveAllButStatements();
            sql("grant usage on schema \"it's %s\" to pg_monitor");
            serveAllButStatements();
            sql("alter extension pg_stat_statements update");
            serveAllButStatements();

            run(
                    bin + "/pg_ctl",
                    "restart",
                    "-D",
                    "data",
                    "-l",
                    "log",
                    options + " -c shared_preload_libraries=pg_stat_statements");
            exporters.keySet().forEach(this::ranksWhatIsSlowNow);
            assertThat(Files.readAllLines(directory.resolve("log"))).noneMatch(line -> line.contains("ERROR"));
            assertThat(series(scrape(19631), "pg_stat_user_tables_size_bytes")).hasSize(50);
            assertThat(series(scrape(19631), "pg_statio_user_tables_heap_blocks_read"))
                    .hasSize(50);
        } finally {
            exporters
                    .values()
                    .forEach(exporter -> exporter.destroyForcibly().onExit().join());
            run(bin + "/pg_ctl", "stop", "-D", "data", "-m", "immediate");
        }
    }

    private void serveAllButStatements() {
        for (var port : exporters.keySet()) {
            var names = scrape(port)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.replaceFirst("\\{.*", ""))
                    .distinct();
            assertThat(names)
                    .as(run("cat", "log"))
                    .contains(
                            "pg_exporter_last_scrape_error 0",
                            "pg_uptime",
                            "pg_in_recovery",
                            "pg_setting_max_connections",
                            "pg_db_age",
                            "pg_db_active_time",
                            "pg_db_conn_limit",
                            "pg_db_numbackends",
                            "pg_activity_count",
                            "pg_downstream_count",
                            "pg_database_size_bytes",
                            "pg_stat_database_checksum_failures",
                            "pg_stat_database_xact_commit",
                            "pg_stat_database_conflicts_confl_lock",
                            "pg_stat_activity_max_tx_duration",
                            "pg_locks_count",
                            "pg_wraparound_xid_age")
                    .doesNotContain("pg_top_statement_load");
        }
    }

    private void showWhatBlocksOthersAndVacuum() throws Exception {
        sql("create database shop");
        try (var idle = connect("shop");
                var other = connect("shop");
                var waiters = Executors.newVirtualThreadPerTaskExecutor()) {
            Sql.values(idle, "create table stock as select 1 n; create table queue ()");
            Sql.values(idle, "begin; select pg_advisory_xact_lock(1)");
            try {
                block(waiters, "select pg_advisory_xact_lock(1)");
                everyExporter(metrics -> {
                    assertThat(value(metrics, "pg_lock_wait_longest_advisory_seconds", "shop"))
                            .isPositive();
                    assertThat(value(metrics, "pg_lock_wait_longest_seconds", "shop"))
                            .isZero();
                });
                Sql.values(idle, "update stock set n = 2");
                block(waiters, "update stock set n = 3 -- sesame");
                everyExporter(metrics -> assertThat(value(metrics, "pg_lock_wait_longest_seconds", "shop"))
                        .isGreaterThan(1));
                Sql.values(idle, "lock queue");
                block(waiters, "table queue");
                everyExporter(metrics -> {
                    assertThat(value(metrics, "pg_lock_wait_sessions", "shop")).isEqualTo(3);
                    assertThat(value(metrics, "pg_lock_wait_sessions", "postgres"))
                            .isZero();
                    assertThat(metrics).doesNotContain("sesame");
                });
                isOldestHolder("session");

                // The waiting sessions' snapshots have the same xmin.
                Sql.values(idle, "prepare transaction 'forgotten'");
                isOldestHolder("prepared_transaction");
            } finally {
                Sql.values(idle, "rollback");
                for (var gid : Sql.values(idle, "select gid from pg_prepared_xacts")) {
                    Sql.values(idle, "rollback prepared '%s'".formatted(gid));
                }
            }
            everyExporter(metrics ->
                    assertThat(value(metrics, "pg_lock_wait_sessions", "shop")).isZero());
            Sql.values(other, "begin isolation level repeatable read; table stock");
            isOldestHolder("session");
        }
    }

    private void isOldestHolder(String holder) {
        sql("select pg_current_xact_id()");
        everyExporter(metrics -> {
            assertThat(series(metrics, "pg_vacuum_horizon_xid_age")).hasSize(4);
            var oldest = value(metrics, "pg_vacuum_horizon_xid_age", holder);
            assertThat(List.of("session", "prepared_transaction", "standby", "slot"))
                    .filteredOn(any -> value(metrics, "pg_vacuum_horizon_xid_age", any) >= oldest)
                    .containsExactly(holder);
        });
    }

    private void block(ExecutorService waiters, String statement) {
        var _ = waiters.submit(() -> {
            try (var connection = connect("shop")) {
                return Sql.values(connection, statement);
            }
        });
    }

    private Connection connect(String database) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", "postgres");
        properties.setProperty("sslmode", "disable");
        properties.setProperty("socketFactory", UnixSocketFactory.class.getName());
        properties.setProperty("socketFactoryArg", sockets() + "/.s.PGSQL.5432");
        return DriverManager.getConnection("jdbc:postgresql://%s/%s".formatted(ADDRESS, database), properties);
    }

    private void everyExporter(Consumer<String> assertion) {
        exporters.keySet().forEach(port -> Eventually.asserting(LIMIT, () -> assertion.accept(scrape(port))));
    }

    private static double value(String metrics, String name, String label) {
        var lines = series(metrics, name).stream()
                .filter(line -> line.contains('"' + label + '"'))
                .toList();
        assertThat(lines).as("%s of %s", name, label).hasSize(1);
        return Double.parseDouble(lines.getFirst().replaceFirst(".* ", ""));
    }

    private void ranksWhatIsSlowNow(int port) {
        awaitServer(port);
        sql(IntStream.range(0, 60)
                .mapToObj(table -> "create table t%d_%d ();".formatted(port, table))
                .collect(Collectors.joining()));
        sql("do 'begin perform pg_sleep(0.5); end -- sesame'");
        var slow = sql("select queryid from \"it's %s\".pg_stat_statements where query like 'do %sesame%'");

        var metrics = scrape(port);
        assertThat(metrics).doesNotContain("sesame");
        assertThat(series(metrics, "pg_top_statement_mean_seconds"))
                .hasSize(20)
                .filteredOn(line -> line.contains(slow))
                .singleElement()
                .satisfies(line -> assertThat(Double.parseDouble(line.replaceFirst(".* ", "")))
                        .isBetween(0.5, 60.0));
        assertThat(series(scrape(port), "pg_top_statement_load")).isNotEmpty().noneMatch(line -> line.contains(slow));
    }

    /** The exporter runs without its caches, so that each scrape runs every query. */
    private void start(String program, int port, int major) throws IOException {
        var config = new AgentConfig(
                InstanceId.parse("pg-test-1"),
                new NodeAddress(ADDRESS),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults()
                        .withMajorVersion(major)
                        .withPeriphery(SidecarSettings.NONE.withMetrics(
                                new MetricsSpec(Optional.of(port), Optional.empty(), Optional.empty()))),
                List.of(),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>(Map.of(MetricsSpec.ROLE.name(), new Secret(PASSWORD))));
        var sidecar = PostgresExporter.of(
                        new SidecarFacts(config, Optional.empty(), false, Optional.empty(), false, Optional.empty()),
                        PostgresExporter.collectorsOf(program, commands))
                .orElseThrow();
        var home = Files.createDirectory(directory.resolve("exporter-" + port));
        for (var file : sidecar.files().entrySet()) {
            Files.writeString(home.resolve(file.getKey()), file.getValue().replaceAll("cache_seconds: \\d+", ""));
            Files.setPosixFilePermissions(home.resolve(file.getKey()), PosixFilePermissions.fromString("rw-------"));
        }
        var command = new ArrayList<>(sidecar.command());
        command.set(0, program);
        var builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectError(home.resolve("log").toFile());
        builder.environment().putAll(sidecar.environment());
        exporters.put(port, builder.start());
        awaitServer(port);
    }

    private void awaitServer(int port) {
        Eventually.asserting(LIMIT, () -> assertThat(scrape(port)).contains("\npg_up 1"));
    }

    private static List<String> series(String metrics, String name) {
        return metrics.lines().filter(line -> line.startsWith(name + "{")).toList();
    }

    private static String scrape(int port) {
        try (var stream = URI.create("http://%s:%d/metrics".formatted(ADDRESS, port))
                .toURL()
                .openStream()) {
            return new String(stream.readAllBytes(), UTF_8);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private String sockets() {
        return directory + "/pg-test-1/sockets";
    }

    private String sql(String statement) {
        return run("psql", "-h", sockets(), "-p", "5432", "-XAtqc", statement);
    }

    private String run(String... command) {
        var ran = commands.run(List.of(command), LIMIT);
        if (ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded()) {
            return exited.output().strip();
        }
        throw new AssertionError(ran);
    }
}
