package io.matriarch.agent.upgrade;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The SQL of a major upgrade, as the superuser. A failure is an {@link IOException}. {@code targets} has one for each database. */
record UpgradeQueries(Function<String, Sql.Target> targets, Ticker ticker) {

    private static final Duration LONGEST = Duration.ofHours(1);

    List<String> databases() throws IOException {
        return column(
                Configuration.SUPERUSER,
                "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1");
    }

    List<String> column(String database, String query) throws IOException {
        return rows(database, query).stream().map(List::getFirst).toList();
    }

    SortedMap<String, String> pairs(String query) throws IOException {
        var pairs = new TreeMap<String, String>();
        rows(Configuration.SUPERUSER, query).forEach(row -> pairs.put(row.getFirst(), row.getLast()));
        return pairs;
    }

    long number(String query) throws IOException {
        return Long.parseLong(column(Configuration.SUPERUSER, query).getFirst());
    }

    void execute(String database, String command) throws IOException {
        rows(database, command);
    }

    /** The first and the last column. */
    private List<List<String>> rows(String database, String text) throws IOException {
        try (var session = session(database)) {
            return session.ask(connection -> rows(connection, text));
        }
    }

    Session session(String database) {
        return new Session(database, new Sql(() -> targets.apply(database), ticker));
    }

    /** One connection; a failure ends its use. */
    record Session(String database, Sql sql) implements AutoCloseable {

        <T> T ask(Sql.Query<T> question) throws IOException {
            var answer = sql.ask(LONGEST, question);
            return answer.toOptional()
                    .orElseThrow(() -> new IOException(
                            "database %s: %s".formatted(database, UpgradeErrors.message(answer.problem()))));
        }

        @Override
        public void close() {
            sql.close();
        }
    }

    private static List<List<String>> rows(Connection connection, String text) throws SQLException {
        var rows = new ArrayList<List<String>>();
        try (var statement = connection.createStatement()) {
            // The statement of an interrupted step ends too.
            statement.execute("SET client_connection_check_interval = '1s'");
            if (statement.execute(text)) {
                var result = statement.getResultSet();
                var last = result.getMetaData().getColumnCount();
                while (result.next()) {
                    rows.add(List.of(String.valueOf(result.getString(1)), String.valueOf(result.getString(last))));
                }
            }
        }
        return rows;
    }
}
