package io.matriarch.agent.activity;

import io.matriarch.agent.sql.Sql;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.activity.TableReport;
import io.matriarch.protocol.activity.TableState;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Reads the statistics of the tables in each database. It opens no table, and so waits for no lock on one. */
public final class TableReader {

    private static final int MOST_WITH_DEAD_ROWS = 20;
    private static final int MOST_OLD = 10;
    private static final Duration FOR_ALL = Duration.ofSeconds(4);

    /** If the time runs out, the databases with the least to show are left. */
    private static final String DATABASES = """
            SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2
            ORDER BY age(datfrozenxid) > current_setting('autovacuum_freeze_max_age')::int DESC,
                pg_stat_get_db_tuples_updated(oid) + pg_stat_get_db_tuples_deleted(oid) DESC""";

    /** Every catalog has a few dead rows. The statistics begin anew on a promoted standby, and then lack the live rows. */
    private static final String TABLES = """
            WITH tables AS MATERIALIZED (
                SELECT c.oid, c.reloptions, c.relpages, c.reltuples,
                    CASE WHEN c.oid >= 16384 OR pg_stat_get_dead_tuples(c.oid) >= 1000 THEN pg_stat_get_dead_tuples(c.oid) ELSE 0 END AS dead,
                    greatest(age(c.relfrozenxid), age(t.relfrozenxid)) AS age,
                    greatest(mxid_age(c.relminmxid), mxid_age(t.relminmxid)) AS multixact_age
                FROM pg_class c LEFT JOIN pg_class t ON t.oid = c.reltoastrelid
                WHERE c.relkind IN ('r', 'm') AND c.relfrozenxid::text <> '0' AND (NOT c.relisshared OR current_database() = 'postgres'))
            SELECT oid::regclass::text AS name, dead, age, multixact_age,
                greatest(pg_stat_get_live_tuples(oid), CASE WHEN coalesce(pg_stat_get_last_analyze_time(oid),
                    pg_stat_get_last_autoanalyze_time(oid)) IS NULL THEN reltuples::bigint END) AS live,
                greatest(pg_stat_get_last_vacuum_time(oid), pg_stat_get_last_autovacuum_time(oid)) AS vacuumed,
                current_setting('autovacuum')::bool AND NOT EXISTS (SELECT FROM pg_options_to_table(reloptions)
                    WHERE CASE option_name WHEN 'autovacuum_enabled' THEN NOT option_value::bool END) AS autovacuum
            FROM tables WHERE oid IN ((SELECT oid FROM tables WHERE dead > 0 ORDER BY dead DESC LIMIT %d)
                UNION ALL (SELECT oid FROM tables ORDER BY greatest(age, multixact_age) DESC, relpages DESC LIMIT %d))
            ORDER BY relpages DESC""".formatted(MOST_WITH_DEAD_ROWS, MOST_OLD);

    private record Databases(List<String> all, List<String> locked, long freezeMaxAge) {}

    private TableReader() {}

    public static TableReport read(InspectedServer server) throws IOException {
        var deadline = Deadline.in(FOR_ALL, server.ticker());
        var databases = server.ask(connection -> new Databases(
                Sql.values(connection, DATABASES),
                InspectedServer.withLockedCatalog(connection),
                Long.parseLong(
                        Sql.values(connection, "SHOW autovacuum_freeze_max_age").getFirst())));
        var tables = new ArrayList<TableState>();
        var skipped = new ArrayList<String>();
        for (var database : databases.all()) {
            if (deadline.hasPassed()) {
                var left = databases.all().size() - databases.all().indexOf(database);
                skipped.add("%d databases with the fewest changes: not reached within %d s"
                        .formatted(left, FOR_ALL.toSeconds()));
                break;
            }
            try {
                tables.addAll(server.askIn(
                        database,
                        databases.locked(),
                        connection -> Row.all(connection, TABLES, row -> table(database, row))));
            } catch (IOException unreadable) {
                skipped.add("database %s: %s".formatted(database, unreadable.getMessage()));
            }
        }
        return new TableReport(
                highest(
                        tables.stream().filter(table -> table.deadRows() > 0),
                        TableState::deadRows,
                        MOST_WITH_DEAD_ROWS),
                highest(tables.stream(), table -> Math.max(table.xidAge(), table.multixactAge()), MOST_OLD),
                databases.freezeMaxAge(),
                skipped);
    }

    private static List<TableState> highest(Stream<TableState> tables, ToLongFunction<TableState> measure, int most) {
        return tables.sorted(Comparator.comparingLong(measure).reversed())
                .limit(most)
                .toList();
    }

    private static TableState table(String database, Row row) throws SQLException {
        return new TableState(
                database,
                row.string("name"),
                row.number("live"),
                row.number("dead"),
                row.number("age"),
                row.number("multixact_age"),
                row.time("vacuumed"),
                row.is("autovacuum"));
    }
}
