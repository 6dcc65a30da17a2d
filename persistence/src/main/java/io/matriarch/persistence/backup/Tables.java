package io.matriarch.persistence.backup;

import io.matriarch.persistence.journal.JournalException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The journal's tables, as one transaction of H2 or PostgreSQL sees them. */
final class Tables implements Rows {

    static final String EVENTS = "event_journal";

    /** Akka's, in the order of their foreign keys. All of Matriarch's own begin with {@link #PREFIX}. */
    private static final List<String> OF_AKKA = List.of(EVENTS, "event_tag", "snapshot");

    private static final String PREFIX = "matriarch_";

    /** The schema history belongs to one database; the others describe running orchestrators, their requests and their projections. */
    private static final List<String> NOT_COPIED =
            List.of("matriarch_schema", "matriarch_orchestrator", "matriarch_request", "matriarch_projection");

    private static final int FETCH_ROWS = 200;

    /** @param type of {@link Types} */
    record Column(String name, int type, boolean generated) {}

    private final Connection connection;
    private final boolean isH2;

    Tables(Connection connection) throws SQLException {
        this.connection = connection;
        this.isH2 = connection.getMetaData().getDatabaseProductName().equals("H2");
    }

    /** Starts a transaction that sees all tables as of one moment and blocks no writer. */
    static Tables snapshot(Connection connection) throws SQLException {
        var tables = new Tables(connection);
        // H2's REPEATABLE READ takes its snapshot table by table.
        connection.setTransactionIsolation(
                tables.isH2 ? Connection.TRANSACTION_SERIALIZABLE : Connection.TRANSACTION_REPEATABLE_READ);
        connection.setAutoCommit(false);
        if (!tables.isH2) {
            // The transaction is idle while a slow client reads the backup.
            try (var statement = connection.createStatement()) {
                statement.execute("SET LOCAL idle_in_transaction_session_timeout = 0");
            }
        }
        return tables;
    }

    List<String> names() throws SQLException {
        var own = new TreeSet<String>();
        scan(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema AND table_type = 'BASE TABLE'",
                row -> own.add(row.getString(1)));
        return Stream.concat(
                        OF_AKKA.stream(),
                        own.stream().filter(name -> name.startsWith(PREFIX) && !NOT_COPIED.contains(name)))
                .toList();
    }

    /** By name, because H2 and PostgreSQL have them in different orders. */
    List<Column> columns(String table) throws SQLException {
        try (var statement = connection.createStatement();
                var none = statement.executeQuery("SELECT * FROM " + quoted(table) + " WHERE 1 = 0")) {
            var description = none.getMetaData();
            var columns = new ArrayList<Column>();
            for (var i = 1; i <= description.getColumnCount(); i++) {
                columns.add(new Column(
                        description.getColumnName(i), description.getColumnType(i), description.isAutoIncrement(i)));
            }
            columns.sort(Comparator.comparing(Column::name));
            return columns;
        }
    }

    int schemaVersion() throws SQLException {
        return (int) number("SELECT max(CAST(\"version\" AS INTEGER)) FROM \"matriarch_schema\"");
    }

    long count(String table) throws SQLException {
        return number("SELECT count(*) FROM " + quoted(table));
    }

    private long number(String query) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Until the transaction ends no other session writes, and this one writes events in any order. An H2 file is open in this process only. */
    void lock() throws SQLException {
        if (!isH2) {
            execute("SET LOCAL matriarch.restoring = on");
            execute(names().stream()
                    .map(Tables::quoted)
                    .collect(Collectors.joining(", ", "LOCK TABLE ", " IN EXCLUSIVE MODE")));
        }
    }

    /** Makes {@code column} generate values above {@code highest}. A rollback does not undo it, and H2 commits the transaction. */
    void continueAfter(String table, String column, long highest) throws SQLException {
        if (isH2) {
            execute("ALTER TABLE %s ALTER COLUMN %s RESTART WITH %s"
                    .formatted(quoted(table), quoted(column), highest + 1));
            return;
        }
        try (var statement = connection.prepareStatement("SELECT setval(pg_get_serial_sequence(?, ?), ?)")) {
            statement.setString(1, quoted(table));
            statement.setString(2, column);
            statement.setLong(3, highest);
            statement.execute();
        }
    }

    @Override
    public void copyTo(Sink sink) throws IOException, SQLException {
        sink.begin(schemaVersion());
        for (var table : names()) {
            var columns = columns(table);
            var names = columns.stream().map(Column::name).toList();
            sink.table(table, names);
            stream("SELECT %s FROM %s".formatted(quoted(names), quoted(table)), row -> {
                var values = new ArrayList<@Nullable Object>(columns.size());
                for (var column : columns) {
                    values.add(value(row, values.size() + 1, column));
                }
                sink.row(values);
            });
        }
        sink.end();
    }

    private static @Nullable Object value(ResultSet row, int index, Column column) throws SQLException {
        Object value = switch (column.type()) {
            case Types.BOOLEAN, Types.BIT -> row.getBoolean(index);
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT -> row.getLong(index);
            case Types.CHAR, Types.VARCHAR, Types.CLOB -> row.getString(index);
            case Types.BINARY, Types.VARBINARY, Types.BLOB -> row.getBytes(index);
            default ->
                throw new JournalException("column %s has JDBC type %d, which a backup cannot hold"
                        .formatted(column.name(), column.type()));
        };
        return row.wasNull() ? null : value;
    }

    private interface RowReader<E extends Exception> {
        void read(ResultSet row) throws E, SQLException;
    }

    /** Both databases would otherwise build the whole result first. */
    private void stream(String query, RowReader<IOException> reader) throws IOException, SQLException {
        if (isH2) {
            execute("SET LAZY_QUERY_EXECUTION TRUE");
        }
        try {
            scan(query, reader);
        } finally {
            if (isH2) {
                execute("SET LAZY_QUERY_EXECUTION FALSE");
            }
        }
    }

    private <E extends Exception> void scan(String query, RowReader<E> reader) throws E, SQLException {
        try (var statement = connection.createStatement()) {
            statement.setFetchSize(FETCH_ROWS);
            try (var rows = statement.executeQuery(query)) {
                while (rows.next()) {
                    reader.read(rows);
                }
            }
        }
    }

    private void execute(String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static String quoted(List<String> names) {
        return names.stream().map(Tables::quoted).collect(Collectors.joining(", "));
    }

    static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
