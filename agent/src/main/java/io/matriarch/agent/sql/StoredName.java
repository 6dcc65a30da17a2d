package io.matriarch.agent.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Optional;

/**
 * PostgreSQL compares a database's name in a login byte by byte, and the JDBC driver sends only UTF-8. So the driver is
 * given a placeholder of the same length, and the socket puts the stored bytes in its place.
 */
public final class StoredName {

    /** The driver property that holds the stored name, in hexadecimal digits. */
    public static final String PROPERTY = "matriarchStoredName";

    private static final String PARAMETER = "\0database\0";
    /** Unlike {@code namesend}, the cast converts nothing to the client's encoding. */
    private static final String NAMES =
            "SELECT datname, encode(replace(datname::text, chr(92), repeat(chr(92), 2))::bytea, 'hex') FROM pg_catalog.pg_database";

    private StoredName() {}

    /** The stored name, in hexadecimal digits, of the only database that the driver shows as {@code shown}. */
    public static Optional<String> find(Connection connection, String shown) throws SQLException {
        var found = new ArrayList<String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(NAMES)) {
            while (rows.next()) {
                if (shown.equals(rows.getString(1))) {
                    found.add(rows.getString(2));
                }
            }
        }
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    public static String placeholder(String hex) {
        return "x".repeat(hex.length() / 2);
    }

    /** The startup message with the stored name in place of its placeholder. */
    public static ByteBuffer insert(String hex, ByteBuffer startup) {
        var message = ISO_8859_1.decode(startup).toString();
        var at = message.indexOf(PARAMETER + placeholder(hex) + '\0');
        if (at < 0) {
            throw new IllegalStateException("the driver's first message does not name the database");
        }
        return ISO_8859_1
                .encode(message)
                .put(at + PARAMETER.length(), HexFormat.of().parseHex(hex));
    }
}
