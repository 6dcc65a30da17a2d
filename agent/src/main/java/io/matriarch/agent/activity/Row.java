package io.matriarch.agent.activity;

import java.nio.charset.Charset;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.postgresql.core.Encoding;

/** The present row of a result. */
record Row(ResultSet columns) {

    @FunctionalInterface
    interface Reader<T> {
        T read(Row row) throws SQLException;
    }

    static <T> List<T> all(Connection connection, String query, Reader<T> reader) throws SQLException {
        var all = new ArrayList<T>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                all.add(reader.read(new Row(rows)));
            }
        }
        return all;
    }

    /**
     * SQL for the first 1,024 bytes of a text, unconverted. The statements and names of another database can be invalid in this one's
     * encoding, and converting one of them would fail the whole query.
     */
    static String bytesOf(String text) {
        return "substr(replace(%s::text, chr(92), repeat(chr(92), 2))::bytea, 1, 1024)".formatted(text);
    }

    /** A column of {@link #bytesOf}, in the encoding of that name. */
    Optional<String> decoded(String column, String encoding) throws SQLException {
        return Optional.ofNullable(columns.getBytes(column))
                .map(bytes -> new String(
                        bytes,
                        Charset.forName(Encoding.getDatabaseEncoding(encoding).name())))
                .filter(text -> !text.isEmpty());
    }

    /** A name from {@link #bytesOf}. */
    Optional<String> name(String column) throws SQLException {
        return decoded(column, "UTF8");
    }

    Optional<String> text(String column) throws SQLException {
        return Optional.ofNullable(columns.getString(column)).filter(text -> !text.isEmpty());
    }

    /** Empty for null. */
    String string(String column) throws SQLException {
        return text(column).orElse("");
    }

    Optional<Instant> time(String column) throws SQLException {
        return Optional.ofNullable(columns.getObject(column, OffsetDateTime.class))
                .map(OffsetDateTime::toInstant);
    }

    /** 0 for null. */
    long number(String column) throws SQLException {
        return columns.getLong(column);
    }

    int integer(String column) throws SQLException {
        return columns.getInt(column);
    }

    boolean is(String column) throws SQLException {
        return columns.getBoolean(column);
    }
}
