package io.matriarch.agent.exporter;

import io.matriarch.agent.runtime.MetricsText;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The poolers' statistics under the names of Prometheus' pgbouncer_exporter. Debian's own exporter fails with Debian's
 * PgBouncer, because it reads columns that were removed after version 1.8.
 *
 * @see <a href="https://www.pgbouncer.org/usage.html#show-commands">the columns</a>
 */
final class PoolerMetrics {

    static final List<String> QUESTIONS = List.of("SHOW POOLS", "SHOW STATS", "SHOW DATABASES");

    private static final double MICROSECONDS = 1e-6;

    private static final List<Metric> ALL = List.of(
            gauge(
                    "cl_active",
                    "pools_client_active_connections",
                    "Client connections that are linked to a server connection or idle"),
            gauge(
                    "cl_waiting",
                    "pools_client_waiting_connections",
                    "Client connections waiting for a server connection"),
            gauge("maxwait", "pools_client_maxwait_seconds", "Wait time of the oldest waiting client in seconds"),
            gauge("sv_active", "pools_server_active_connections", "Server connections linked to a client"),
            gauge("sv_idle", "pools_server_idle_connections", "Idle server connections that are ready for use"),
            gauge(
                    "sv_used",
                    "pools_server_used_connections",
                    "Idle server connections that need server_check_query before use"),
            gauge("sv_login", "pools_server_login_connections", "Server connections that are logging in"),
            counter("total_query_count", "stats_queries_pooled_total", "Queries", 1),
            counter("total_xact_count", "stats_sql_transactions_pooled_total", "Transactions", 1),
            counter(
                    "total_query_time",
                    "stats_queries_duration_seconds_total",
                    "Total time spent in queries in seconds",
                    MICROSECONDS),
            counter(
                    "total_xact_time",
                    "stats_server_in_transaction_seconds_total",
                    "Total time spent in transactions in seconds",
                    MICROSECONDS),
            counter(
                    "total_wait_time",
                    "stats_client_wait_seconds_total",
                    "Total time that clients waited for a server connection in seconds",
                    MICROSECONDS),
            counter("total_received", "stats_received_bytes_total", "Bytes received", 1),
            counter("total_sent", "stats_sent_bytes_total", "Bytes sent", 1),
            gauge("pool_size", "databases_pool_size", "Maximum server connections per user"),
            gauge("current_connections", "databases_current_connections", "Current server connections"),
            gauge("paused", "databases_paused", "1 if the database is paused, 0 otherwise"));

    /**
     * The metric for a column.
     *
     * @param scale from its unit to that of the metric
     */
    private record Metric(String column, String name, String type, String help, double scale) {}

    private PoolerMetrics() {}

    private static Metric gauge(String column, String name, String help) {
        return new Metric(column, name, "gauge", help, 1);
    }

    private static Metric counter(String column, String name, String help, double scale) {
        return new Metric(column, name, "counter", help, scale);
    }

    /**
     * The text for Prometheus.
     *
     * @param answers all rows by the name of the pooler; none from one that does not answer
     */
    static String of(SortedMap<String, List<SortedMap<String, String>>> answers) {
        var text = new MetricsText();
        text.family("pgbouncer_up", "gauge", "1 if PgBouncer responds, 0 otherwise.");
        answers.forEach((pooler, rows) -> text.sample("pooler", pooler, rows.isEmpty() ? 0 : 1));
        for (var metric : ALL) {
            text.family("pgbouncer_" + metric.name(), metric.type(), metric.help() + ".");
            answers.forEach((pooler, rows) -> rows.stream()
                    .filter(row -> row.containsKey(metric.column()))
                    .forEach(row -> text.sample(labels(pooler, row), value(row, metric))));
        }
        return text.toString();
    }

    private static String value(SortedMap<String, String> row, Metric metric) {
        var value = Double.parseDouble(row.getOrDefault(metric.column(), "0")) * metric.scale();
        return value == Math.rint(value) ? String.valueOf((long) value) : String.valueOf(value);
    }

    /** In SHOW DATABASES the pooled database is in the column "name", and "database" is the one behind it. */
    private static SortedMap<String, String> labels(String pooler, SortedMap<String, String> row) {
        var labels = new TreeMap<String, String>();
        labels.put("database", row.getOrDefault("name", row.getOrDefault("database", "")));
        labels.put("pooler", pooler);
        if (row.containsKey("user")) {
            labels.put("user", row.getOrDefault("user", ""));
        }
        return labels;
    }
}
