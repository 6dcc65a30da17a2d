package io.matriarch.persistence.backup;

import io.matriarch.persistence.secret.SecretTable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts and hashes the rows that pass. A table's hash is the sum of its rows' SHA-256, so their order does not matter. */
final class RowDigests implements Rows.Sink {

    /** One table's figures. */
    static final class Table {
        private final List<String> columns;
        private final long[] highest;
        private long rows;
        private BigInteger hash = BigInteger.ZERO;

        private Table(List<String> columns) {
            this.columns = columns;
            this.highest = new long[columns.size()];
        }

        long rows() {
            return rows;
        }

        /** The highest positive number in that column; 0 if there is none. */
        long highest(String column) {
            return columns.contains(column) ? highest[columns.indexOf(column)] : 0;
        }

        /** Rows that have gained a column in a later schema can only be counted. */
        boolean hasTheRowsOf(Table other) {
            return rows == other.rows && (!columns.equals(other.columns) || hash.equals(other.hash));
        }
    }

    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final MessageDigest digest = BackupFormat.sha256();
    private final DataOutputStream hashed =
            new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    private Table current = new Table(List.of());
    private int schemaVersion;
    private int secretColumn = -1;
    private Optional<String> keyId = Optional.empty();

    @Override
    public void begin(int version) {
        schemaVersion = version;
    }

    @Override
    public void table(String name, List<String> columns) {
        current = new Table(columns);
        tables.put(name, current);
        secretColumn = name.equals(SecretTable.NAME) ? columns.indexOf(SecretTable.VALUE_COLUMN) : -1;
    }

    @Override
    public void row(List<@Nullable Object> values) throws IOException {
        for (var i = 0; i < values.size(); i++) {
            BackupFormat.writeValue(hashed, values.get(i));
            if (values.get(i) instanceof Long number) {
                current.highest[i] = Math.max(current.highest[i], number);
            }
        }
        if (keyId.isEmpty() && secretColumn >= 0 && values.get(secretColumn) instanceof String stored) {
            keyId = SecretTable.keyIdOf(stored);
        }
        current.rows++;
        current.hash = current.hash.add(new BigInteger(digest.digest()));
    }

    /** The key that the secrets are encrypted with. */
    Optional<String> keyId() {
        return keyId;
    }

    int schemaVersion() {
        return schemaVersion;
    }

    Map<String, Table> tables() {
        return Collections.unmodifiableMap(tables);
    }

    long rows() {
        return tables.values().stream().mapToLong(Table::rows).sum();
    }

    SortedMap<String, Long> rowsByTable() {
        var rows = new TreeMap<String, Long>();
        tables.forEach((name, table) -> rows.put(name, table.rows));
        return rows;
    }
}
