package io.matriarch.agent.exporter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The query file of one version of postgres_exporter. PostgreSQL stores the name of a database or role in the encoding of the database in which
 * it was created, and the exporter panics on a label that is not UTF-8. So the file replaces each built-in query that has such a label.
 *
 * @param collectors those of the program, which also tell its version
 */
record ExporterQueries(List<String> collectors) {
    private static final String COMMON = resource("queries.yml");
    private static final String SINCE_0_13 = resource("queries-since-0.13.yml");
    private static final Pattern LABEL = Pattern.compile("label\\((\\w+)\\)");

    /** Valid UTF-8 in hexadecimal. A backslash is left out, so that no name equals the escaped form of another. */
    private static final String UTF_8 =
            "^([0-467].|5[^c]|(c[2-9a-f]|d.)[89ab].|(e0[ab].|ed[89].|e[1-9a-cef][89ab].)[89ab]."
                    + "|(f0[9ab].|f[1-3][89ab].|f48.)([89ab].){2})*\\$";

    private static final String AS_LABEL = "CASE WHEN encode(namesend($1), 'hex') ~ '" + UTF_8
            + "' THEN $1::text ELSE encode(namesend($1), 'escape') END";

    private static final List<String> DATABASE_COUNTERS = List.of(
            "xact_commit",
            "xact_rollback",
            "blks_read",
            "blks_hit",
            "tup_returned",
            "tup_fetched",
            "tup_inserted",
            "tup_updated",
            "tup_deleted",
            "conflicts",
            "temp_files",
            "temp_bytes",
            "deadlocks",
            "blk_read_time",
            "blk_write_time",
            "checksum_failures");

    /** The options that turn off the collectors which the file replaces. */
    List<String> options() {
        return Stream.of("stat_user_tables", "statio_user_tables", "stat_database", "locks", "roles")
                .filter(collectors::contains)
                .map("--no-collector."::concat)
                .toList();
    }

    String text() {
        var roles = section(
                "pg_roles",
                "SELECT label(rolname) AS rolname, rolconnlimit AS connection_limit FROM pg_roles",
                List.of("rolname"),
                List.of("connection_limit"),
                List.of());
        var all = COMMON
                + databases()
                + sessions()
                + (collectors.contains("roles") ? roles : "")
                + (collectors.contains("stat_user_tables") ? SINCE_0_13 : "");
        return LABEL.matcher(all).replaceAll(AS_LABEL);
    }

    /** Before 0.13 every column of the view is a metric. Of two columns with one name, a label takes the last. */
    private String databases() {
        var columns = collectors.contains("stat_database")
                ? "datid, numbackends, %s, coalesce(stats_reset, 'epoch') AS stats_reset, active_time / 1000 AS active_time_seconds_total"
                        .formatted(String.join(", ", DATABASE_COUNTERS))
                : "*";
        return section(
                "pg_stat_database",
                "SELECT %s, label(datname) AS datname FROM pg_stat_database".formatted(columns),
                List.of("datid", "datname"),
                List.of("numbackends"),
                Stream.concat(DATABASE_COUNTERS.stream(), Stream.of("stats_reset", "active_time_seconds_total"))
                        .toList());
    }

    /** Versions 0.12 and 0.17 have added labels. */
    private String sessions() {
        var labels = new ArrayList<>(List.of("datname", "state"));
        if (collectors.contains("replication_slot") || collectors.contains("replication_slots")) {
            labels.addAll(List.of("usename", "application_name"));
        }
        if (collectors.contains("stat_checkpointer")) {
            labels.addAll(List.of("backend_type", "wait_event_type", "wait_event"));
        }
        var query = """
        SELECT %1$s, count(pid), coalesce(max(date_part('epoch', now() - xact_start)), 0) AS max_tx_duration
        FROM (SELECT label(datname) AS datname, state, label(usename) AS usename, application_name, backend_type, wait_event_type, wait_event, pid, xact_start
        FROM (SELECT oid AS datid, datname FROM pg_database) databases
        CROSS JOIN unnest('{active,idle,idle in transaction,idle in transaction (aborted),fastpath function call,disabled}'::text[]) state
        LEFT JOIN pg_stat_activity USING (datid, datname, state)) sessions GROUP BY %1$s""".formatted(String.join(", ", labels));
        return section(
                "pg_stat_activity", query.replace('\n', ' '), labels, List.of("count", "max_tx_duration"), List.of());
    }

    private static String section(
            String name, String query, List<String> labels, List<String> gauges, List<String> counters) {
        return "\n" + name + ":\n  query: >\n    " + query + "\n  metrics:\n" + columns(name, labels, "LABEL")
                + columns(name, gauges, "GAUGE") + columns(name, counters, "COUNTER");
    }

    private static String columns(String view, List<String> names, String usage) {
        return names.stream()
                .map(name ->
                        "    - " + name + ": { usage: " + usage + ", description: " + name + " in " + view + " }\n")
                .collect(Collectors.joining());
    }

    private static String resource(String name) {
        try (var stream = Objects.requireNonNull(ExporterQueries.class.getResourceAsStream(name), name)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
