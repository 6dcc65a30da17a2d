package io.matriarch.agent.exporter;

import io.matriarch.agent.runtime.MetricsText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Presents the poolers of a host as one, under the names that Pigsty's alerts select. Its rules compare these series with PostgreSQL's
 * label by label, so they cannot have a label for the pooler.
 *
 * <p>A sum of two counters would fall when one pooler restarts, and Prometheus would take what remains for new queries. So the totals
 * grow by each pooler's growth. A query that is passed on to another host counts only there. The class is not thread-safe.
 */
public final class PoolerTotals {

    private record Queries(long count, long micros) {
        static final Queries NONE = new Queries(0, 0);

        Queries plus(Queries more) {
            return new Queries(count + more.count, micros + more.micros);
        }

        Queries since(Queries before) {
            var wasReset = count < before.count || micros < before.micros;
            return wasReset ? this : new Queries(count - before.count, micros - before.micros);
        }
    }

    private record Source(String pooler, String database) {}

    private Map<Source, Queries> readings = new LinkedHashMap<>();
    private Map<String, Queries> totals = new TreeMap<>();

    /**
     * Takes the next reading, and returns the text for Prometheus.
     *
     * @param answers the rows of SHOW POOLS, SHOW STATS and SHOW DATABASES by the name of the pooler
     */
    public String add(SortedMap<String, List<SortedMap<String, String>>> answers) {
        advance(answers);
        var text = new MetricsText();
        text.family("pgbouncer_stat_total_query_count", "counter", "Queries sent to this host's PostgreSQL.");
        totals.forEach((database, total) -> text.sample("datname", database, total.count()));
        text.family("pgbouncer_stat_total_query_time", "counter", "Seconds that those queries took.");
        totals.forEach((database, total) -> text.sample("datname", database, total.micros() / 1e6));
        var waiting = new LinkedHashMap<Map<String, String>, Long>();
        answers.values()
                .forEach(rows -> rowsWith("cl_waiting", rows)
                        .forEach(row -> waiting.merge(pool(row), number(row, "cl_waiting"), Long::sum)));
        text.family("pgbouncer_pool_waiting_clients", "gauge", "Clients waiting in either PgBouncer of this host.");
        waiting.forEach(text::sample);
        return text.toString();
    }

    private void advance(SortedMap<String, List<SortedMap<String, String>>> answers) {
        var nextReadings = new LinkedHashMap<Source, Queries>();
        var nextTotals = new TreeMap<String, Queries>();
        answers.forEach((pooler, rows) -> {
            var stats = new TreeMap<String, Queries>();
            for (var row : rowsWith("total_query_count", rows)) {
                stats.put(
                        row.getOrDefault("database", ""),
                        new Queries(number(row, "total_query_count"), number(row, "total_query_time")));
            }
            for (var row : rowsWith("host", rows)) {
                var database = row.getOrDefault("name", "");
                var source = new Source(pooler, database);
                var now = stats.getOrDefault(database, Queries.NONE);
                nextReadings.put(source, now);
                nextTotals.putIfAbsent(database, totals.getOrDefault(database, Queries.NONE));
                if (row.getOrDefault("host", "").startsWith("/")) {
                    nextTotals.merge(database, now.since(readings.getOrDefault(source, now)), Queries::plus);
                }
            }
        });
        readings = nextReadings;
        totals = nextTotals;
    }

    private static List<SortedMap<String, String>> rowsWith(String column, List<SortedMap<String, String>> rows) {
        return rows.stream().filter(row -> row.containsKey(column)).toList();
    }

    private static Map<String, String> pool(Map<String, String> row) {
        var labels = new TreeMap<String, String>();
        labels.put("datname", row.getOrDefault("database", ""));
        labels.put("user", row.getOrDefault("user", ""));
        labels.put("pool_mode", row.getOrDefault("pool_mode", ""));
        return labels;
    }

    private static long number(Map<String, String> row, String column) {
        return Long.parseUnsignedLong(row.getOrDefault(column, "0"));
    }
}
