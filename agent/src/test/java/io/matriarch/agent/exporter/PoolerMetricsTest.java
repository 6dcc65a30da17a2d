package io.matriarch.agent.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PoolerMetricsTest {

    private static SortedMap<String, String> row(Map<String, String> columns) {
        return new TreeMap<>(columns);
    }

    @Test
    void sayWhatTheConsolesSay() {
        var answers = new TreeMap<String, List<SortedMap<String, String>>>();
        answers.put(
                "pgbouncer",
                List.of(
                        row(Map.of("database", "app", "user", "al\"ice", "cl_active", "3", "pool_mode", "transaction")),
                        row(Map.of("database", "app", "total_query_time", "1500000", "total_query_count", "7")),
                        row(Map.of("name", "app", "database", "behind", "pool_size", "32"))));
        answers.put("pgbouncer-leader", List.of());

        assertThat(PoolerMetrics.of(answers).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "pgbouncer_up{pooler=\"pgbouncer\"} 1",
                        "pgbouncer_up{pooler=\"pgbouncer-leader\"} 0",
                        "pgbouncer_pools_client_active_connections{database=\"app\",pooler=\"pgbouncer\",user=\"al\\\"ice\"} 3",
                        "pgbouncer_stats_queries_pooled_total{database=\"app\",pooler=\"pgbouncer\"} 7",
                        "pgbouncer_stats_queries_duration_seconds_total{database=\"app\",pooler=\"pgbouncer\"} 1.5",
                        "pgbouncer_databases_pool_size{database=\"app\",pooler=\"pgbouncer\"} 32");
    }
}
