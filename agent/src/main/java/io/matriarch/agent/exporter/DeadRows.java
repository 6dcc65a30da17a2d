package io.matriarch.agent.exporter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.agent.catalog.CatalogGuard;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.runtime.MetricsText;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Reads the dead rows of every database of a primary. PostgreSQL shows a table's statistics only inside its database, and postgres_exporter
 * enters only {@code postgres}. It takes no lock on a user's table, and calls only functions of {@code pg_catalog}. One thread at a time.
 */
final class DeadRows {

    private static final int MOST_TABLES = 20;
    private static final int LEAST_DEAD_ROWS = 1_000;

    /** A smaller table counts as one of this size. The alerts divide in the same way, so their tables rank first. */
    private static final int LEAST_LIVE_ROWS = 200_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** DROP DATABASE, and CREATE DATABASE from this one, wait 5 s for other sessions to end. */
    private static final String LIMITS = "SET statement_timeout = '3s'; SET lock_timeout = '200ms'";

    /** A connection limit of -2 marks a database whose DROP was interrupted. */
    private static final String DATABASES =
            "SELECT oid, datname, %s FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 ORDER BY oid"
                    .formatted(storedBytes("datname"));

    /** A failover or a crash resets the count of live rows, but not {@code reltuples}. Autovacuum cannot reach temporary tables. */
    private static final String TABLES = """
            WITH counted AS MATERIALIZED (
              SELECT oid, relnamespace, relname, reltuples, pg_stat_get_dead_tuples(oid) AS dead
              FROM pg_class WHERE relkind IN ('r', 'm', 't') AND relpersistence <> 't')
            SELECT total, worst.* FROM (SELECT coalesce(sum(dead), 0)::bigint AS total FROM counted) everything LEFT JOIN (
              SELECT %s AS schema, %s AS name, dead, live, coalesce(date_part('epoch',
                greatest(pg_stat_get_last_vacuum_time(c.oid), pg_stat_get_last_autovacuum_time(c.oid)))::bigint, 0) AS vacuumed
              FROM counted c JOIN pg_namespace n ON n.oid = relnamespace, greatest(pg_stat_get_live_tuples(c.oid), reltuples::bigint) live
              WHERE dead >= %d ORDER BY dead::float8 / greatest(live, %d) DESC, c.oid LIMIT %d) worst ON true""".formatted(
                    storedBytes("nspname"), storedBytes("relname"), LEAST_DEAD_ROWS, LEAST_LIVE_ROWS, MOST_TABLES);

    /** @param name as the JDBC driver shows it */
    private record Database(long oid, String name, String label) {}

    private record Table(String schema, String name, long deadRows, long liveRows, long vacuumedEpochSeconds) {}

    private record Reading(long deadRows, List<Table> worst) {}

    private record Ranked(Database database, Table table) {
        double share() {
            return (double) table.deadRows() / Math.max(table.liveRows(), LEAST_LIVE_ROWS);
        }

        Map<String, String> labels() {
            var labels = new LinkedHashMap<String, String>();
            labels.put("datname", database.label());
            labels.put("schemaname", table.schema());
            labels.put("relname", table.name());
            return labels;
        }
    }

    private final Home home;
    private final Ticker ticker;

    /** By the database's OID. A reading stands while its database cannot be read, so that an alert does not end then. */
    private Map<Long, Reading> readings = new TreeMap<>();

    DeadRows(Home home, Ticker ticker) {
        this.home = home;
        this.ticker = ticker;
    }

    /**
     * Visits the databases one after another, and returns the metrics in Prometheus' text format.
     *
     * @throws IOException if the server cannot be asked
     */
    String read(ServerSettings settings) throws IOException {
        try (var server = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            var databases = server.ask(TIMEOUT, DeadRows::databases).orThrow();
            var next = new TreeMap<Long, Reading>();
            var unread = 0;
            for (var database : databases) {
                var fresh = mayEnter(server, database.oid()) ? visit(database, settings) : Optional.<Reading>empty();
                unread += fresh.isEmpty() ? 1 : 0;
                fresh.or(() -> Optional.ofNullable(readings.get(database.oid())))
                        .ifPresent(reading -> next.put(database.oid(), reading));
            }
            readings = next;
            return text(databases, unread);
        }
    }

    /**
     * A login must not wait for a locked catalog, because no timeout would end it. Nor may it take the last connection that a client could have,
     * or a reserved one. False if the server does not say.
     */
    static boolean mayEnter(Sql server, long oid) {
        var query = """
                SELECT datname FROM pg_database WHERE oid = '%d' AND datname NOT IN (%s)
                AND (datconnlimit = -1 OR pg_stat_get_db_numbackends(oid) + 1 < datconnlimit)
                AND (SELECT sum(pg_stat_get_db_numbackends(oid)) + 1 FROM pg_database)
                  < current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
                    - coalesce(current_setting('reserved_connections', true)::int, 0)""".formatted(oid, CatalogGuard.WITH_LOCKED_CATALOG);
        return server.ask(TIMEOUT, connection -> {
                    // After a failure this is a new session.
                    Sql.values(connection, LIMITS);
                    return !Sql.values(connection, query).isEmpty();
                })
                .toOptional()
                .orElse(false);
    }

    private Optional<Reading> visit(Database database, ServerSettings settings) {
        try (var inside = new Sql(() -> Sql.Target.catalogOf(home, settings, database.name()), ticker)) {
            return inside.ask(TIMEOUT, DeadRows::tables).toOptional();
        }
    }

    private static List<Database> databases(Connection connection) throws SQLException {
        Sql.values(connection, LIMITS);
        var databases = new ArrayList<Database>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(DATABASES)) {
            while (rows.next()) {
                databases.add(new Database(rows.getLong(1), rows.getString(2), label(rows.getString(3))));
            }
        }
        return databases;
    }

    private static Reading tables(Connection connection) throws SQLException {
        Sql.values(connection, LIMITS);
        var total = 0L;
        var worst = new ArrayList<Table>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(TABLES)) {
            while (rows.next()) {
                total = rows.getLong("total");
                if (rows.getString("name") != null) {
                    worst.add(new Table(
                            label(rows.getString("schema")),
                            label(rows.getString("name")),
                            rows.getLong("dead"),
                            rows.getLong("live"),
                            rows.getLong("vacuumed")));
                }
            }
        }
        return new Reading(total, worst);
    }

    private String text(List<Database> databases, int unread) {
        var text = new MetricsText();
        text.family("matriarch_databases_unread", "gauge", "Databases that the last reading of dead rows left out.");
        text.sample(Map.of(), unread);
        text.family("matriarch_database_dead_rows", "gauge", "Estimated dead rows in all tables of the database.");
        var tables = new ArrayList<Ranked>();
        for (var database : databases) {
            var reading = readings.get(database.oid());
            if (reading != null) {
                text.sample("datname", database.label(), reading.deadRows());
                reading.worst().forEach(table -> tables.add(new Ranked(database, table)));
            }
        }
        var worst = tables.stream()
                .sorted(Comparator.comparingDouble(Ranked::share).reversed())
                .limit(MOST_TABLES)
                .toList();
        gauge(text, "dead_rows", "Estimated dead rows.", worst, Table::deadRows);
        gauge(text, "live_rows", "Estimated live rows.", worst, Table::liveRows);
        gauge(
                text,
                "last_vacuum_seconds",
                "Epoch seconds at which VACUUM or autovacuum last ended, 0 if none is recorded.",
                worst,
                Table::vacuumedEpochSeconds);
        return text.toString();
    }

    private static void gauge(
            MetricsText text, String name, String help, List<Ranked> tables, ToLongFunction<Table> value) {
        text.family("matriarch_table_" + name, "gauge", help);
        tables.forEach(ranked -> text.sample(ranked.labels(), value.applyAsLong(ranked.table())));
    }

    /** In hexadecimal digits. One name that cannot be converted to UTF-8 would fail the whole query. */
    private static String storedBytes(String column) {
        return "encode(replace(%s::text, chr(92), repeat(chr(92), 2))::bytea, 'hex')".formatted(column);
    }

    /** The same as the function {@code label} of {@link ExporterQueries}: different names give different labels, all in UTF-8. */
    private static String label(String hex) {
        var bytes = HexFormat.of().parseHex(hex);
        var plain = new String(bytes, UTF_8);
        if (Arrays.equals(plain.getBytes(UTF_8), bytes) && !plain.contains("\\")) {
            return plain;
        }
        var escaped = new StringBuilder();
        for (var one : bytes) {
            if (one < 0) {
                escaped.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(one)));
            } else {
                escaped.repeat((char) one, one == '\\' ? 2 : 1);
            }
        }
        return escaped.toString();
    }
}
