package io.matriarch.agent.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code -Dpostgres.bin} selects the version of PostgreSQL. */
final class TableExporterIT {

    private static final String QUEUE = "{datname=\"shop\",schemaname=\"public\",relname=\"queue\"} ";

    private final LocalServers servers = LocalServers.of(1);
    private final LocalServers.Animal server = servers.member(1);
    private final ServerSettings settings = server.settings()
            .withCluster(server.settings()
                    .cluster()
                    .withPeriphery(SidecarSettings.NONE.withMetrics(
                            new MetricsSpec(Optional.of(9630), Optional.empty(), Optional.empty()))));
    private final AtomicLong skippedNanos = new AtomicLong();
    private final List<Runnable> started = new ArrayList<>();
    private final TableExporter exporter =
            new TableExporter(server.home(), () -> System.nanoTime() + skippedNanos.get(), started::add);

    @BeforeEach
    void start() {
        servers.bootstrap(1);
        server.execute(
                "ALTER SYSTEM SET autovacuum = off",
                "SELECT pg_reload_conf()",
                "CREATE ROLE app LOGIN PASSWORD 'app'",
                "CREATE DATABASE shop OWNER app");
        server.executeIn("shop", "GRANT ALL ON SCHEMA public TO app");
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void showsTheRowsThatAnIdleTransactionKeepsFromVacuumAlsoWhileTheTableIsLocked() throws SQLException {
        asOwner("CREATE TABLE queue AS SELECT generate_series(1, 5000) n");
        try (var idle = owner()) {
            Sql.values(idle, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            asOwner("DELETE FROM queue WHERE n > 2000");
            eventually(metrics -> assertThat(metrics).contains("matriarch_table_dead_rows" + QUEUE + 3000));
            asOwner("VACUUM queue");
            Sql.values(idle, "LOCK queue");

            eventually(metrics -> assertThat(metrics)
                    .contains(
                            "matriarch_databases_unread{} 0",
                            "matriarch_table_dead_rows" + QUEUE + 3000,
                            "matriarch_table_live_rows" + QUEUE + 2000)
                    .anyMatch(line -> line.startsWith("matriarch_table_last_vacuum_seconds" + QUEUE + 1)));
            Sql.values(idle, "ROLLBACK");
        }
        asOwner("VACUUM queue");
        eventually(metrics -> assertThat(metrics)
                .anyMatch(line -> line.startsWith("matriarch_database_dead_rows{datname=\"shop\"}"))
                .noneMatch(line -> line.contains("queue")));
    }

    @Test
    void namesOnlyTheTwentyTablesWithTheLargestShareOfDeadRows() {
        server.executeIn("postgres", litter("t", 15, 2000));
        server.executeIn("shop", litter("t", 25, 1000));
        server.executeIn(
                "shop",
                "CREATE TABLE large AS SELECT generate_series(1, 900000) n",
                "DELETE FROM large WHERE n <= 3000");

        eventually(metrics -> {
            assertThat(metrics).anyMatch(line -> line.matches(".*database_dead_rows.*shop\"} 28\\d{3}"));
            assertThat(metrics)
                    .filteredOn(line -> line.startsWith("matriarch_table_dead_rows"))
                    .hasSize(20)
                    .noneMatch(line -> line.contains("large"))
                    .filteredOn(line -> line.contains("\"postgres\""))
                    .hasSize(15);
        });
    }

    @Test
    void anOwnersFunctionsSettingsAndNamesChangeNothing() throws SQLException {
        asOwner(
                "CREATE FUNCTION public.pg_stat_get_dead_tuples(oid) RETURNS bigint LANGUAGE sql AS 'SELECT 1 / 0'",
                "CREATE VIEW public.pg_class AS SELECT 1 / 0 AS oid",
                "ALTER DATABASE shop SET search_path = public, pg_catalog",
                "ALTER DATABASE shop SET statement_timeout = 1",
                "ALTER DATABASE shop SET role = app",
                "REVOKE CONNECT ON DATABASE shop FROM PUBLIC",
                litter("a\"\"} 1\n\\é", 1, 1000));
        // This byte has no equivalent in UTF-8.
        server.execute("CREATE DATABASE légal ENCODING 'WIN1252' LOCALE 'C' TEMPLATE template0");
        server.executeIn("légal", """
                DO $$ BEGIN EXECUTE format('CREATE TABLE %1$I AS SELECT generate_series(1, 1000); DELETE FROM %1$I', chr(129)); END $$""");

        eventually(metrics -> assertThat(metrics)
                .contains(
                        "matriarch_databases_unread{} 0",
                        "matriarch_table_dead_rows{datname=\"shop\",schemaname=\"public\",relname=\"a\\\"} 1\\n\\\\\\\\\\\\303\\\\2511\"} 1000",
                        "matriarch_table_dead_rows{datname=\"légal\",schemaname=\"public\",relname=\"\\\\201\"} 1000"));
    }

    @Test
    void keepsTheLastReadingOfADatabaseThatItMustNotEnter() throws SQLException {
        asOwner("CREATE TABLE queue AS SELECT generate_series(1, 1000)", "DELETE FROM queue");
        var known = "matriarch_table_dead_rows" + QUEUE + 1000;
        eventually(metrics -> assertThat(metrics).contains(known));

        try (var locker = server.connect("shop", "postgres", LocalServers.SUPERUSER_PASSWORD.value())) {
            Sql.values(locker, "BEGIN; LOCK pg_class");
            assertThat(read()).contains("matriarch_databases_unread{} 1", known);
            assertThat(server.query("SELECT count(*) FROM pg_locks WHERE NOT granted"))
                    .isEqualTo("0");
        }
        eventually(metrics -> assertThat(metrics).contains("matriarch_databases_unread{} 0"));

        asOwner("ALTER DATABASE shop CONNECTION LIMIT 1");
        assertThat(read()).contains("matriarch_databases_unread{} 1", known);

        server.execute("DROP DATABASE shop");
        assertThat(read()).contains("matriarch_databases_unread{} 0").noneMatch(line -> line.contains("shop"));
    }

    @Test
    void entersNoDatabaseWhileConnectionsAreUsedUp() throws SQLException {
        var clients = new ArrayList<Connection>();
        try {
            var free = Integer.parseInt(server.query(
                    "SELECT current_setting('max_connections')::int - 4 - count(datid) FROM pg_stat_activity"));
            while (clients.size() < free) {
                clients.add(owner());
            }
            assertThat(read()).contains("matriarch_databases_unread{} 2");
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
    }

    @Test
    void scrapesStartOneReadingAtATimeAndNoneOnAStandbyOrWithoutTheExporter() {
        assertThat(exporter.metrics(settings, false)).isEmpty();
        assertThat(exporter.metrics(server.settings(), true)).isEmpty();
        assertThat(started).isEmpty();

        assertThat(exporter.metrics(settings, true)).isEmpty();
        assertThat(exporter.metrics(settings, true)).isEmpty();
        assertThat(started).hasSize(1);

        started.removeFirst().run();
        assertThat(exporter.metrics(settings, true)).contains("shop");
        assertThat(started).isEmpty();
        assertThat(exporter.metrics(settings, false)).isEmpty();
    }

    private static String litter(String prefix, int tables, int rows) {
        return String.join(
                ";",
                IntStream.rangeClosed(1, tables)
                        .mapToObj(n ->
                                "CREATE TABLE \"%1$s%2$d\" AS SELECT generate_series(1, %3$d); DELETE FROM \"%1$s%2$d\""
                                        .formatted(prefix, n, rows))
                        .toList());
    }

    /** A session reports its statistics some time after it has ended. */
    private void eventually(Consumer<List<String>> assertion) {
        Eventually.asserting(LocalServers.LIMIT, () -> assertion.accept(read()));
    }

    private List<String> read() {
        skippedNanos.addAndGet(Duration.ofMinutes(11).toNanos());
        exporter.metrics(settings, true);
        started.removeFirst().run();
        return exporter.metrics(settings, true).lines().toList();
    }

    private Connection owner() throws SQLException {
        return server.connect("shop", "app", "app");
    }

    private void asOwner(String... statements) throws SQLException {
        try (var connection = owner()) {
            for (var statement : statements) {
                Sql.values(connection, statement);
            }
        }
    }
}
