package io.matriarch.persistence.projection;

import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.protocol.id.ClusterName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import javax.sql.DataSource;

/**
 * Reads the events of all clusters as they come, each cluster's in order and without a gap. Calls block; not thread-safe.
 *
 * <p>The position is a sequence number for each cluster. The journal's global {@code ordering} only hints at which clusters have news: a
 * transaction can commit after one with a higher number, and a reader that went by it would skip that event for good.
 */
final class JournalTail {

    /** A commit that is late by fewer polls is found at once. */
    static final int OVERLAP_POLLS = 40;

    /** After so many polls every known cluster is read, which finds a commit that was later still. */
    static final int SWEEP_POLLS = 240;

    private static final int PAGE = 100;

    /** More rows than can be uncommitted at one moment. */
    private static final int OVERLAP_ROWS = 1_000;

    private static final String LAST = "SELECT COALESCE(max(\"ordering\"), 0) FROM \"event_journal\"";
    private static final String SINCE =
            "SELECT \"ordering\", \"persistence_id\", \"sequence_number\" FROM \"event_journal\" WHERE \"ordering\" > ?";

    private record Row(long ordering, String persistenceId, long sequence) {}

    private final Transactions transactions;
    private final EventLog log;
    private final Map<String, Long> positions;

    /** Clusters that may have unread events, in the order of their turns. */
    private final SequencedSet<ClusterName> due = new LinkedHashSet<>();

    /** The highest {@code ordering} at each of the last polls, oldest first. */
    private final Deque<Long> marks = new ArrayDeque<>();

    private long polls;

    /** @param positions the last sequence number that is not to be read, by the name of its cluster; 0 for any other cluster */
    JournalTail(DataSource database, Map<String, Long> positions) {
        this.transactions = new Transactions(database);
        this.log = new JdbcEventLog(database);
        this.positions = new TreeMap<>(positions);
        var last = transactions.run(
                "read the end of the journal", connection -> Statements.query(connection, row -> row.getLong(1), LAST));
        marks.add(last.getFirst() - OVERLAP_ROWS);
        due.addAll(log.clusters());
    }

    /** The next events of one cluster; none if there is nothing new. */
    List<Subscriptions.Item> next() {
        if (due.isEmpty()) {
            poll();
        }
        while (!due.isEmpty()) {
            var cluster = due.removeFirst();
            var page = log.read(cluster, position(cluster) + 1, PAGE);
            if (page.size() == PAGE) {
                due.add(cluster);
            }
            if (!page.isEmpty()) {
                positions.put(cluster.value(), page.getLast().sequence());
                return page.stream()
                        .map(entry -> new Subscriptions.Item(cluster, entry))
                        .toList();
            }
        }
        return List.of();
    }

    private void poll() {
        var rows = transactions.run(
                "read the latest events",
                connection -> Statements.query(
                        connection,
                        row -> new Row(row.getLong(1), row.getString(2), row.getLong(3)),
                        SINCE,
                        marks.getFirst()));
        marks.add(rows.stream().mapToLong(Row::ordering).reduce(marks.getLast(), Math::max));
        if (marks.size() > OVERLAP_POLLS) {
            marks.removeFirst();
        }
        for (var row : rows) {
            if (row.persistenceId().startsWith(PersistenceIds.CLUSTER_PREFIX)) {
                var cluster = PersistenceIds.cluster(row.persistenceId());
                if (row.sequence() > position(cluster)) {
                    due.add(cluster);
                }
            }
        }
        if (++polls % SWEEP_POLLS == 0) {
            positions.keySet().forEach(name -> due.add(new ClusterName(name)));
        }
    }

    private long position(ClusterName cluster) {
        return positions.getOrDefault(cluster.value(), 0L);
    }
}
