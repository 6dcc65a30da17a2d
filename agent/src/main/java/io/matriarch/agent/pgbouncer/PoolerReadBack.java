package io.matriarch.agent.pgbouncer;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Compares a PgBouncer with the file that it was told to reload. It stops reading at the first line that it rejects, and up to 1.24 still
 * reports success.
 */
public record PoolerReadBack(String configuration) {

    private static final Pattern SERVER = Pattern.compile("host='((?:[^']|'')*)' port=(\\d+) .*");
    private static final Pattern TLS_FAILURE = Pattern.compile("\\] ERROR TLS configuration could not be reloaded");
    private static final String NUMBER = "\\d+(\\.\\d+)?";

    /** @param databases the rows of {@code SHOW DATABASES} */
    public void requireServers(List<SortedMap<String, String>> databases) throws IOException {
        var loaded = new TreeMap<String, String>();
        databases.forEach(row -> loaded.put(row.getOrDefault("name", ""), row.get("host") + ":" + row.get("port")));
        for (var database : section(Pgbouncer.DATABASES).entrySet()) {
            var server = SERVER.matcher(database.getValue());
            if (server.matches()) {
                var wanted = server.group(1).replace("''", "'") + ":" + server.group(2);
                if (!wanted.equals(loaded.get(database.getKey()))) {
                    throw new IOException(
                            "after a reload, database %s does not lead to %s".formatted(database.getKey(), wanted));
                }
            }
        }
    }

    /**
     * The lines of the file that are not in force, apart from those that only a restart applies.
     *
     * @param settings the rows of {@code SHOW CONFIG}
     */
    public Optional<String> differences(List<SortedMap<String, String>> settings) {
        var missing = section("[pgbouncer]");
        for (var row : settings) {
            missing.computeIfPresent(
                    row.getOrDefault("key", ""),
                    (_, wanted) -> "no".equals(row.get("changeable")) || isSame(wanted, row.getOrDefault("value", ""))
                            ? null
                            : wanted);
        }
        return missing.entrySet().stream()
                .map(setting -> setting.getKey() + " = " + setting.getValue())
                .reduce("%s, %s"::formatted);
    }

    /** After a failure with its TLS files it shows the new settings, and uses the old ones. */
    public static Optional<String> failureIn(String log) {
        return Optional.of("its TLS files; see its log")
                .filter(_ -> TLS_FAILURE.matcher(log).find());
    }

    private static boolean isSame(String wanted, String shown) {
        return (wanted.matches(NUMBER) && shown.matches(NUMBER))
                ? new BigDecimal(wanted).compareTo(new BigDecimal(shown)) == 0
                : wanted.equals(shown);
    }

    private Map<String, String> section(String header) {
        var entries = new TreeMap<String, String>();
        configuration
                .lines()
                .dropWhile(line -> !line.equals(header))
                .skip(1)
                .takeWhile(line -> !line.startsWith("["))
                .map(line -> line.split(" = ", 2))
                .forEach(pair -> entries.put(pair[0], pair[1].strip()));
        return entries;
    }
}
