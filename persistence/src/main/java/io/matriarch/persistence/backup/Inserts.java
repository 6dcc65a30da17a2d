package io.matriarch.persistence.backup;

import io.matriarch.persistence.journal.JournalException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Inserts rows in batches. The caller commits. */
final class Inserts implements Rows.Sink, AutoCloseable {

    private static final int BATCH_ROWS = 500;
    private static final int BATCH_BYTES = 2 << 20;

    private final Connection connection;
    private final Tables tables;
    private final List<Integer> types = new ArrayList<>();
    private @Nullable PreparedStatement statement;
    private String table = "";
    private int rows;
    private long bytes;

    Inserts(Connection connection, Tables tables) {
        this.connection = connection;
        this.tables = tables;
    }

    @Override
    public void table(String name, List<String> columns) throws SQLException {
        end();
        close();
        table = name;
        var known = tables.columns(name).stream().collect(Collectors.toMap(Tables.Column::name, Tables.Column::type));
        types.clear();
        for (var column : columns) {
            var type = known.get(column);
            if (type == null) {
                throw new JournalException(
                        "table %s has no column %s in this version of Matriarch".formatted(name, column));
            }
            types.add(type);
        }
        statement = connection.prepareStatement("INSERT INTO %s (%s) VALUES (%s)"
                .formatted(
                        Tables.quoted(name),
                        Tables.quoted(columns),
                        String.join(", ", Collections.nCopies(columns.size(), "?"))));
    }

    @Override
    public void row(List<@Nullable Object> values) throws SQLException {
        var insert = Objects.requireNonNull(statement);
        for (var i = 0; i < values.size(); i++) {
            switch (values.get(i)) {
                case null -> insert.setNull(i + 1, types.get(i));
                case byte[] payload -> {
                    insert.setBytes(i + 1, payload);
                    bytes += payload.length;
                }
                case String text -> {
                    insert.setString(i + 1, text);
                    bytes += text.length();
                }
                case Object other -> insert.setObject(i + 1, other);
            }
        }
        insert.addBatch();
        rows++;
        if (rows >= BATCH_ROWS || bytes >= BATCH_BYTES) {
            end();
        }
    }

    /** The driver's message quotes the row, which may hold a password, so only the SQLSTATE is passed on. */
    @Override
    public void end() {
        try {
            if (statement != null && rows > 0) {
                statement.executeBatch();
            }
            rows = 0;
            bytes = 0;
        } catch (SQLException refused) {
            throw new JournalException(
                    "cannot insert into table %s: SQLSTATE %s; check the database's log and free disk space"
                            .formatted(table, refused.getSQLState()));
        }
    }

    @Override
    public void close() throws SQLException {
        if (statement != null) {
            statement.close();
        }
    }
}
