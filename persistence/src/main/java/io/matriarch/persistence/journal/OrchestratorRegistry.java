package io.matriarch.persistence.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import javax.sql.DataSource;

/**
 * The orchestrators that use a PostgreSQL journal. All rows belong to one Akka cluster, so an orchestrator whose row is gone has been
 * removed from it or replaced. Every method blocks and may throw {@link JournalException}.
 */
public final class OrchestratorRegistry {

    /**
     * One run of an orchestrator process.
     *
     * @param address {@code host:port} of its cluster port
     * @param incarnation differs with each start
     */
    public record Member(String address, long incarnation) {}

    /**
     * A row.
     *
     * @param generation identifies the Akka cluster: the incarnation of the member that formed it
     * @param heartbeat grows while the member runs and reaches the journal
     */
    public record Entry(Member member, long generation, long heartbeat) {}

    private final Transactions transactions;

    public OrchestratorRegistry(DataSource database) {
        transactions = new Transactions(database);
    }

    /** The rows at other addresses, in order. A row at its own address is of an earlier run, since {@code self} has bound the port. */
    public List<Entry> others(Member self) {
        return transactions.run("read the orchestrators", connection -> others(connection, self));
    }

    /**
     * Replaces all rows with that of {@code self}, which then forms a new cluster.
     *
     * @param expected what {@link #others} returned
     * @return false, with nothing changed, if the rows have changed since
     */
    public boolean form(Member self, List<Entry> expected) {
        return locked("register the first orchestrator", connection -> {
            if (!others(connection, self).equals(expected)) {
                return false;
            }
            try (var statement = connection.createStatement()) {
                statement.executeUpdate("DELETE FROM matriarch_orchestrator");
            }
            upsert(connection, self, self.incarnation());
            return true;
        });
    }

    /**
     * Adds {@code self}, which is in one Akka cluster with {@code members}.
     *
     * @return the generation; empty, with nothing changed, if the rows are those of another cluster
     */
    public OptionalLong enter(Member self, Collection<Member> members) {
        return locked("register this orchestrator", connection -> {
            var rows = all(connection);
            var ours =
                    rows.stream().filter(row -> members.contains(row.member())).findFirst();
            if (ours.isEmpty() && !others(connection, self).isEmpty()) {
                return OptionalLong.empty();
            }
            long generation = ours.map(Entry::generation).orElse(self.incarnation());
            upsert(connection, self, generation);
            return OptionalLong.of(generation);
        });
    }

    /** Returns false if the row of {@code self} is gone. */
    public boolean heartbeat(Member self) {
        return transactions.run(
                "write the orchestrator's heartbeat",
                connection -> change(connection, "UPDATE matriarch_orchestrator SET heartbeat = heartbeat + 1", self));
    }

    /** Deletes the row of {@code removed}, unless that of {@code self} is gone: of two members that remove each other, one stays. */
    public void remove(Member self, Member removed) {
        locked(
                "deregister an orchestrator",
                connection ->
                        all(connection).stream().anyMatch(row -> row.member().equals(self))
                                && change(connection, "DELETE FROM matriarch_orchestrator", removed));
    }

    private <T> T locked(String what, Transactions.Work<T> work) {
        return transactions.run(what, connection -> {
            try (var statement = connection.createStatement()) {
                statement.execute("LOCK TABLE matriarch_orchestrator IN EXCLUSIVE MODE");
            }
            return work.on(connection);
        });
    }

    private static List<Entry> others(Connection connection, Member self) throws SQLException {
        return all(connection).stream()
                .filter(row -> !row.member().address().equals(self.address()))
                .toList();
    }

    private static List<Entry> all(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(
                        "SELECT address, incarnation, generation, heartbeat FROM matriarch_orchestrator ORDER BY address")) {
            var entries = new ArrayList<Entry>();
            while (rows.next()) {
                entries.add(
                        new Entry(new Member(rows.getString(1), rows.getLong(2)), rows.getLong(3), rows.getLong(4)));
            }
            return entries;
        }
    }

    private static void upsert(Connection connection, Member self, long generation) throws SQLException {
        try (var statement = connection.prepareStatement("""
                INSERT INTO matriarch_orchestrator (address, incarnation, generation) VALUES (?, ?, ?)
                ON CONFLICT (address) DO UPDATE SET incarnation = excluded.incarnation, generation = excluded.generation""")) {
            statement.setString(1, self.address());
            statement.setLong(2, self.incarnation());
            statement.setLong(3, generation);
            statement.executeUpdate();
        }
    }

    private static boolean change(Connection connection, String sql, Member member) throws SQLException {
        try (var statement = connection.prepareStatement(sql + " WHERE address = ? AND incarnation = ?")) {
            statement.setString(1, member.address());
            statement.setLong(2, member.incarnation());
            return statement.executeUpdate() > 0;
        }
    }
}
