package io.matriarch.persistence.audit;

import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.persistence.serialization.UnreadablePayloadException;
import io.matriarch.protocol.id.ClusterName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Reads the tables of akka-persistence-jdbc. Every method may throw {@code JournalException}. */
public final class JdbcEventLog implements EventLog {

    /** Events that are held in memory at once while states are folded. */
    private static final int PAGE = 500;

    /** One index lookup for each name; DISTINCT would read every event. */
    private static final String IDS_IN_POSTGRESQL = """
            WITH RECURSIVE ids (id) AS (
                SELECT min("persistence_id") FROM "event_journal"
                UNION ALL
                SELECT (SELECT min("persistence_id") FROM "event_journal" WHERE "persistence_id" > id) FROM ids WHERE id IS NOT NULL)
            SELECT id FROM ids WHERE id IS NOT NULL""";

    /** With "greater than", H2 steps through all equal keys. */
    private static final String NEXT_ID_IN_H2 =
            "SELECT \"persistence_id\" FROM \"event_journal\" WHERE \"persistence_id\" >= ? ORDER BY \"persistence_id\", \"sequence_number\" LIMIT 1";

    private static final String HEADS = """
            SELECT id, (SELECT "sequence_number" FROM "event_journal" WHERE "persistence_id" = id
                        ORDER BY "persistence_id" DESC, "sequence_number" DESC LIMIT 1)
            FROM unnest(CAST(? AS varchar ARRAY)) ids (id)""";

    private static final String END = "SELECT max(\"ordering\") FROM \"event_journal\"";

    /** Orders by the whole primary key: otherwise H2 reads and sorts all later events for each page. */
    static final String EVENTS =
            "SELECT \"sequence_number\", \"event_ser_id\", \"event_ser_manifest\", \"event_payload\""
                    + " FROM \"event_journal\" WHERE \"persistence_id\" = ? AND \"sequence_number\" >= ?"
                    + " ORDER BY \"persistence_id\", \"sequence_number\" LIMIT ?";

    private static final String SNAPSHOT =
            "SELECT \"sequence_number\", \"snapshot_ser_manifest\", \"snapshot_payload\" FROM \"snapshot\""
                    + " WHERE \"persistence_id\" = ? AND \"sequence_number\" <= ?"
                    + " ORDER BY \"persistence_id\" DESC, \"sequence_number\" DESC LIMIT 1";

    private final Transactions transactions;
    private final JournalCodec codec = new JournalCodec();

    /** Shares the journal's database, because a process can open an H2 file only once. */
    public JdbcEventLog(DataSource database) {
        transactions = new Transactions(database);
    }

    @Override
    public SortedSet<ClusterName> clusters() {
        return transactions.run("read the clusters of the journal", JdbcEventLog::clusterIds).stream()
                .map(PersistenceIds::cluster)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The last sequence number of each cluster. */
    public SortedMap<ClusterName, Long> heads() {
        return transactions.run("read the last sequence numbers", connection -> {
            var heads = new TreeMap<ClusterName, Long>();
            try (var statement = connection.prepareStatement(HEADS)) {
                statement.setArray(
                        1,
                        connection.createArrayOf(
                                "varchar", clusterIds(connection).toArray()));
                try (var rows = statement.executeQuery()) {
                    while (rows.next()) {
                        heads.put(PersistenceIds.cluster(rows.getString(1)), rows.getLong(2));
                    }
                }
            }
            return heads;
        });
    }

    private static List<String> clusterIds(Connection connection) throws SQLException {
        var ids = connection.getMetaData().getDatabaseProductName().equals("H2")
                ? idsInH2(connection)
                : idsInPostgresql(connection);
        return ids.stream()
                .filter(id -> id.startsWith(PersistenceIds.CLUSTER_PREFIX))
                .toList();
    }

    private static List<String> idsInH2(Connection connection) throws SQLException {
        var ids = new ArrayList<String>();
        try (var statement = connection.prepareStatement(NEXT_ID_IN_H2)) {
            while (true) {
                statement.setString(1, ids.isEmpty() ? "" : ids.getLast() + " ");
                try (var row = statement.executeQuery()) {
                    if (!row.next()) {
                        return ids;
                    }
                    ids.add(row.getString(1));
                }
            }
        }
    }

    private static List<String> idsInPostgresql(Connection connection) throws SQLException {
        var ids = new ArrayList<String>();
        try (var statement = connection.prepareStatement(IDS_IN_POSTGRESQL);
                var rows = statement.executeQuery()) {
            while (rows.next()) {
                ids.add(rows.getString(1));
            }
        }
        return ids;
    }

    /** A number that changes when events are written. One that is committed after a later one may leave it as it is. */
    public long end() {
        return transactions.run("read the end of the journal", connection -> {
            try (var statement = connection.prepareStatement(END);
                    var row = statement.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        });
    }

    @Override
    public List<Entry> read(ClusterName cluster, long fromSequence, int limit) {
        var persistenceId = PersistenceIds.of(cluster);
        return transactions.run("read the events of " + cluster, connection -> {
            try (var statement = connection.prepareStatement(EVENTS)) {
                statement.setString(1, persistenceId);
                statement.setLong(2, fromSequence);
                statement.setInt(3, limit);
                var entries = new ArrayList<Entry>();
                try (var rows = statement.executeQuery()) {
                    while (rows.next()) {
                        entries.add(entry(persistenceId, rows));
                    }
                }
                return entries;
            }
        });
    }

    @Override
    public StateAt at(ClusterName cluster, long sequence) {
        return Replay.upTo(cluster, all(cluster), sequence);
    }

    @Override
    public Optional<StateAt> snapshot(ClusterName cluster, long sequence) {
        return transactions.run("read a snapshot of " + cluster, connection -> {
            try (var statement = connection.prepareStatement(SNAPSHOT)) {
                statement.setString(1, PersistenceIds.of(cluster));
                statement.setLong(2, sequence);
                try (var row = statement.executeQuery()) {
                    return row.next()
                            ? Optional.of(
                                    new StateAt(codec.decodeState(row.getString(2), row.getBytes(3)), row.getLong(1)))
                            : Optional.empty();
                } catch (UnreadablePayloadException ofAnotherVersion) {
                    return Optional.empty();
                }
            }
        });
    }

    private Iterator<Entry> all(ClusterName cluster) {
        return Stream.iterate(
                        read(cluster, 1, PAGE),
                        page -> !page.isEmpty(),
                        page -> read(cluster, page.getLast().sequence() + 1, PAGE))
                .flatMap(List::stream)
                .iterator();
    }

    private Entry entry(String persistenceId, ResultSet row) throws SQLException {
        var sequence = row.getLong(1);
        var manifest = row.getString(3);
        try {
            if (row.getInt(2) != JournalSerializer.IDENTIFIER) {
                throw new UnreadablePayloadException(manifest, "unknown serializer ID %d".formatted(row.getInt(2)));
            }
            return codec.decodeEvent(manifest, row.getBytes(4), (event, by) -> new Entry(sequence, event, by));
        } catch (UnreadablePayloadException unreadable) {
            throw new UnreadableEventException(persistenceId, sequence, manifest, unreadable);
        }
    }
}
