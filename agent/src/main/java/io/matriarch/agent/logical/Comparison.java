package io.matriarch.agent.logical;

import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Compares the row counts and the hashes of a link's tables while the source is written. Two snapshots can be compared only if the table
 * has not changed between them. Small tables are first tried as they are. Any other is locked against writes until the target has caught
 * up, and read after that lock is released.
 */
final class Comparison implements AutoCloseable {

    private static final long SMALL_BYTES = 16 << 20;
    private static final int TABLES_AT_ONCE = 100;

    /** The last is longer than the usual deadlock_timeout, after which an autovacuum gives way. */
    private static final List<Integer> LOCK_WAITS_MILLIS = List.of(100, 100, 250, 250, 1_500);

    private static final Duration LOCKED_AT_MOST = Duration.ofSeconds(1);
    private static final String BEGIN =
            "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; LOCK TABLE %s IN ACCESS SHARE MODE";

    private record Table(String sql, String name, boolean isSmall, String columns) {}

    private final Link link;
    private final List<Session> sessions = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();

    Comparison(Link link) {
        this.link = link;
    }

    /** Returns a sentence for each table that differs. */
    List<String> run(Session source, Session admin, LinkStatus status) throws IOException {
        var sourceRows = opened(link.source());
        var targetRows = opened(link.reader());
        // Columns are taken by name, because a restore can change their order.
        var tables = source
                .rows("""
            SELECT 'ONLY ' || %s, t.oid::regclass, pg_table_size(t.oid) <= %d, (SELECT string_agg(%s, ', ' ORDER BY attname) FROM pg_attribute
                WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v') FROM %s t ORDER BY nspname, relname""".formatted(
                                Scope.qualified(),
                                SMALL_BYTES,
                                Scope.quoted("attname"),
                                link.publication().scope().tables()))
                .stream()
                .map(row -> new Table(row.get(0), row.get(1), row.get(2).equals("t"), row.get(3)))
                .toList();
        status.begin("the comparison", tables.size());
        var moving = new ArrayList<>(
                tables.stream().filter(table -> !table.isSmall()).toList());
        for (var batch : tables.stream()
                .filter(Table::isSmall)
                .gather(Gatherers.windowFixed(TABLES_AT_ONCE))
                .toList()) {
            var begin = BEGIN.formatted(batch.stream().map(Table::sql).collect(Collectors.joining(", "))) + "; SELECT";
            link.awaitSmallLag(source, admin);
            sourceRows.execute(begin);
            link.subscription().catchesUp(source, admin, link.host().waiting().deadline(LOCKED_AT_MOST));
            targetRows.execute(begin);
            var both = digests(batch, sourceRows, targetRows);
            var other = IntStream.range(0, batch.size())
                    .filter(i -> !both.getFirst().get(i).equals(both.getLast().get(i)))
                    .mapToObj(batch::get)
                    .toList();
            moving.addAll(other);
            status.tablesDone(batch.size() - other.size());
        }
        for (var table : moving) {
            align(table, source, admin, sourceRows, targetRows);
            var both = digests(List.of(table), sourceRows, targetRows);
            var there = both.getFirst().getFirst();
            var here = both.getLast().getFirst();
            if (!there.equals(here)) {
                differences.add(
                        there.getFirst().equals(here.getFirst())
                                ? "%s has %s rows on both sides, but their contents differ"
                                        .formatted(table.name(), here.getFirst())
                                : "%s has %s rows at the source and %s at the target"
                                        .formatted(table.name(), there.getFirst(), here.getFirst()));
            }
            status.tablesDone(1);
        }
        return differences;
    }

    /** Leaves both sides with a snapshot of the same state of the table. The source ends a session that keeps the lock for long. */
    private void align(Table table, Session source, Session admin, Session sourceRows, Session targetRows)
            throws IOException {
        for (var millis : LOCK_WAITS_MILLIS) {
            link.awaitSmallLag(source, admin);
            try {
                sourceRows.execute(BEGIN.formatted(table.sql()) + """
                        ; SAVEPOINT unlocked; SET LOCAL lock_timeout = %d; SET LOCAL idle_in_transaction_session_timeout = '3s';
                        LOCK TABLE %s IN SHARE MODE; SELECT""".formatted(millis, table.sql()));
                if (link.subscription()
                        .catchesUp(source, admin, link.host().waiting().deadline(LOCKED_AT_MOST))) {
                    targetRows.execute(BEGIN.formatted(table.sql()) + "; SELECT");
                    sourceRows.execute("ROLLBACK TO unlocked");
                    return;
                }
            } catch (Session.Failure failed) {
                if (!failed.is(Sql.LOCK_NOT_AVAILABLE)) {
                    throw failed;
                }
            }
            sourceRows.execute("ROLLBACK");
            targetRows.execute("ROLLBACK");
            link.host().until(link.host().waiting().deadline(LOCKED_AT_MOST), LOCKED_AT_MOST, () -> false);
        }
        throw new IOException(
                "%s could not be compared: a long transaction or VACUUM holds it at the source, or the target lags; try again later"
                        .formatted(table.name()));
    }

    /** The source's, then the target's. Both transactions are rolled back, so nothing stays of what an owner's code has set. */
    private static List<List<List<String>>> digests(List<Table> tables, Session source, Session target)
            throws IOException {
        var query = IntStream.range(0, tables.size())
                .mapToObj(i -> "SELECT count(*), sum(hashtextextended(ROW(%s)::text COLLATE \"C\", 0)), %d FROM %s"
                        .formatted(tables.get(i).columns(), i, tables.get(i).sql()))
                .collect(Collectors.joining(" UNION ALL ", "", " ORDER BY 3; ROLLBACK"));
        var both = LinkHost.<Map.Entry<Session, List<List<String>>>>inParallel(
                2, List.of(() -> Map.entry(source, source.rows(query)), () -> Map.entry(target, target.rows(query))));
        return (both.getFirst().getKey().equals(source) ? both : both.reversed())
                .stream().map(Map.Entry::getValue).toList();
    }

    private Session opened(Session.Opener opener) throws IOException {
        sessions.add(opener.open().within(Session.SLOW));
        return sessions.getLast();
    }

    @Override
    public void close() {
        sessions.forEach(Session::close);
    }
}
