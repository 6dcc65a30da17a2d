package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Reads the {@code baseline} of a cluster's databases: an SQL file that was sent with the inventory. It is a secret,
 * because it may create roles with passwords.
 */
final class BaselineReader {

    /** Every agent of the cluster gets all of them in one message. */
    private static final int MAX_BYTES = 256 << 10;

    private static final Pattern PSQL_ONLY = Pattern.compile("(?im)^(\\\\|COPY\\b.*\\bFROM\\s+STDIN\\b)");

    private final TypedReader reader;
    private int bytes;

    BaselineReader(TypedReader reader) {
        this.reader = reader;
    }

    Optional<Secret> read(Value at) {
        var sql = reader.file(
                at,
                "baseline must be a file name",
                "file not found in the inventory's directory or its files/ subdirectory; the database is created without a baseline");
        bytes += sql.map(text -> text.getBytes(StandardCharsets.UTF_8).length).orElse(0);
        if (bytes > MAX_BYTES) {
            return reader.refuse(
                    at, "the baselines of a cluster must not exceed %d KiB in total".formatted(MAX_BYTES >> 10));
        }
        if (sql.filter(text -> PSQL_ONLY.matcher(text).find()).isPresent()) {
            return reader.refuse(
                    at, "a baseline must be plain SQL, without psql meta-commands (\\) or COPY FROM stdin");
        }
        return sql.map(Secret::new);
    }

    /** A digest that identifies a baseline without revealing it. */
    static String digest(Secret baseline) {
        return UUID.nameUUIDFromBytes(baseline.value().getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
