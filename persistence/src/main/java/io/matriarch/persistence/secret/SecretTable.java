package io.matriarch.persistence.secret;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** All rows of the table of secrets, as they are stored. */
public final class SecretTable {

    public static final String NAME = "matriarch_secret";
    public static final String VALUE_COLUMN = "secret_value";

    private static final String SELECT = """
            SELECT "cluster_name", "secret_name", "secret_value" FROM "matriarch_secret" ORDER BY 1, 2""";
    private static final String REPLACE = """
            UPDATE "matriarch_secret" SET "secret_value" = ?
            WHERE "cluster_name" = ? AND "secret_name" = ? AND "secret_value" = ?""";

    private record Row(String owner, String name, String stored) {}

    private final List<Row> rows;

    private SecretTable(List<Row> rows) {
        this.rows = rows;
    }

    static SecretTable read(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var found = statement.executeQuery(SELECT)) {
            var rows = new ArrayList<Row>();
            while (found.next()) {
                rows.add(new Row(found.getString(1), found.getString(2), found.getString(3)));
            }
            return new SecretTable(rows);
        }
    }

    /** The key that a value of {@link #VALUE_COLUMN} is encrypted with; empty if it is in clear. */
    public static Optional<String> keyIdOf(String stored) {
        return SecretCodec.keyIdOf(stored);
    }

    SortedSet<String> keyIds() {
        var ids = new TreeSet<String>();
        rows.forEach(row -> keyIdOf(row.stored()).ifPresent(ids::add));
        return ids;
    }

    SecretTable inClear() {
        return new SecretTable(
                rows.stream().filter(row -> keyIdOf(row.stored()).isEmpty()).toList());
    }

    int size() {
        return rows.size();
    }

    /** Writes each row anew, unless another session has changed it since it was read. The caller commits. */
    void recode(Connection connection, SecretCodec from, SecretCodec to) throws SQLException {
        try (var statement = connection.prepareStatement(REPLACE)) {
            for (var row : rows) {
                var secret = from.decode(row.owner(), row.name(), row.stored());
                statement.setString(1, to.encode(row.owner(), row.name(), secret));
                statement.setString(2, row.owner());
                statement.setString(3, row.name());
                statement.setString(4, row.stored());
                statement.executeUpdate();
            }
        }
    }
}
