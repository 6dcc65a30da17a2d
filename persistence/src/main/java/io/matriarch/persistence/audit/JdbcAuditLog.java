package io.matriarch.persistence.audit;

import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.journal.Transactions;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import javax.sql.DataSource;

/**
 * The audit log in the journal's database.
 *
 * <p>Writers draw {@code ordering} before they commit, so an event may appear after one with a higher number has been exported. Sorted by
 * that number, it would change a head that is already kept. So each export stores the ranges of numbers that it has seen for the first
 * time, and the chain follows the ranges in the order in which they were stored. They need no protection: with other ranges a kept head
 * is not found. No writer of events ever waits for an export.
 */
public final class JdbcAuditLog implements AuditLog {

    /** Akka does not replay a row that is marked as deleted. */
    private static final String AUDITED = """
            NOT "deleted" AND ("persistence_id" LIKE '%s%%' OR "persistence_id" LIKE '%s%%')""".formatted(PersistenceIds.CLUSTER_PREFIX, PersistenceIds.TOKEN_PREFIX);

    private static final String PAGE = """
            FROM "event_journal" WHERE "ordering" BETWEEN ? AND ? AND %s ORDER BY "ordering" LIMIT ?""".formatted(AUDITED);
    private static final String ORDERINGS = "SELECT \"ordering\" " + PAGE;
    private static final String EVENTS =
            "SELECT \"ordering\", \"persistence_id\", \"sequence_number\", \"event_ser_manifest\", \"event_payload\" "
                    + PAGE;
    private static final String HIGHEST = "SELECT max(\"ordering\") FROM \"event_journal\"";
    private static final String RANGES = """
            SELECT "range_number", "first_ordering", "last_ordering" FROM "matriarch_audit" ORDER BY "range_number\"""";
    private static final String RECORD = """
            INSERT INTO "matriarch_audit" ("range_number", "first_ordering", "last_ordering") VALUES (?, ?, ?)""";

    private static final int ORDERINGS_AT_ONCE = 10_000;
    private static final int EVENTS_AT_ONCE = 200;
    private static final int BUFFER_BYTES = 32 << 10;

    /** Each repetition means that another export has stored its ranges. */
    private static final int TRIES = 20;

    /** Both ends are included. */
    private record Range(long number, long first, long last) {}

    private record Row(long ordering, AuditChain.Event event) {}

    private final Transactions transactions;

    public JdbcAuditLog(DataSource database) {
        transactions = new Transactions(database);
    }

    @Override
    public Export export(boolean record) {
        var ranges = transactions.runRepeatedly("read the order of the audit log", TRIES, connection -> {
            var all = new ArrayList<>(Statements.query(
                    connection, row -> new Range(row.getLong(1), row.getLong(2), row.getLong(3)), RANGES));
            for (var range : rangesAfter(all, connection)) {
                all.add(range);
                if (record) {
                    Statements.update(connection, RECORD, range.number(), range.first(), range.last());
                }
            }
            return all;
        });
        return out -> write(ranges, out);
    }

    /** The events that are visible now and in none of the {@code stored} ranges. A new range has no gap that an event could fill. */
    private static List<Range> rangesAfter(List<Range> stored, Connection connection) throws SQLException {
        var lastByFirst = new TreeMap<Long, Long>();
        stored.forEach(range -> lastByFirst.put(range.first(), range.last()));
        var highest =
                Statements.query(connection, row -> row.getLong(1), HIGHEST).getFirst();
        var number = stored.isEmpty() ? 0 : stored.getLast().number();
        var added = new ArrayList<Range>();
        for (var from = 0L; from <= highest; ) {
            var page = Statements.query(connection, row -> row.getLong(1), ORDERINGS, from, highest, ORDERINGS_AT_ONCE);
            for (long ordering : page) {
                var around = lastByFirst.floorEntry(ordering);
                if (around != null && ordering <= around.getValue()) {
                    continue;
                }
                var continues = !added.isEmpty() && added.getLast().last() == ordering - 1;
                added.add(
                        continues
                                ? new Range(number, added.removeLast().first(), ordering)
                                : new Range(++number, ordering, ordering));
            }
            from = (page.isEmpty() ? highest : page.getLast()) + 1;
        }
        return added;
    }

    private void write(List<Range> ranges, OutputStream out) throws IOException {
        var buffered = new BufferedOutputStream(out, BUFFER_BYTES);
        var chain = new AuditChain();
        for (var range : ranges) {
            for (var from = range.first(); from <= range.last(); ) {
                var page = events(from, range.last());
                for (var row : page) {
                    buffered.write(chain.append(row.event()));
                }
                from = (page.isEmpty() ? range.last() : page.getLast().ordering()) + 1;
            }
        }
        buffered.flush();
    }

    private List<Row> events(long first, long last) {
        return transactions.run(
                "read the events of the audit log",
                connection -> Statements.query(
                        connection,
                        row -> new Row(
                                row.getLong(1),
                                new AuditChain.Event(
                                        row.getString(2), row.getLong(3), row.getString(4), row.getBytes(5))),
                        EVENTS,
                        first,
                        last,
                        EVENTS_AT_ONCE));
    }
}
