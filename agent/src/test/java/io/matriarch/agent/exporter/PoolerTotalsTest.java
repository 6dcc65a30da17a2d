package io.matriarch.agent.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PoolerTotalsTest {

    private static final String LOCAL = "/srv/sockets";

    private final PoolerTotals totals = new PoolerTotals();

    private static List<SortedMap<String, String>> pooler(String host, int queries) {
        return List.of(
                new TreeMap<>(Map.of("database", "app", "user", "al\"ice", "cl_waiting", "2", "pool_mode", "session")),
                new TreeMap<>(Map.of(
                        "database",
                        "app",
                        "total_query_count",
                        "" + queries,
                        "total_query_time",
                        "" + queries * 500_000)),
                new TreeMap<>(Map.of("name", "app", "database", "app", "host", host)));
    }

    private List<String> scrape(List<SortedMap<String, String>> own, List<SortedMap<String, String>> leader) {
        return totals.add(new TreeMap<>(Map.of("own", own, "leader", leader)))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    @Test
    void addsUpBothPoolers() {
        scrape(pooler(LOCAL, 100), pooler(LOCAL, 200));

        assertThat(scrape(pooler(LOCAL, 101), pooler(LOCAL, 202)))
                .containsExactly(
                        "pgbouncer_stat_total_query_count{datname=\"app\"} 3",
                        "pgbouncer_stat_total_query_time{datname=\"app\"} 1.5",
                        "pgbouncer_pool_waiting_clients{datname=\"app\",pool_mode=\"session\",user=\"al\\\"ice\"} 4");
    }

    @Test
    void neitherFallsNorJumpsWhenOnePoolerRestartsOrIsSilent() {
        scrape(pooler(LOCAL, 0), pooler(LOCAL, 0));
        scrape(pooler(LOCAL, 100), pooler(LOCAL, 200));

        assertThat(scrape(pooler(LOCAL, 100), pooler(LOCAL, 5)).getFirst()).endsWith(" 305");
        assertThat(scrape(List.of(), pooler(LOCAL, 5)).getFirst()).endsWith(" 305");
        assertThat(scrape(pooler(LOCAL, 100), pooler(LOCAL, 5)).getFirst()).endsWith(" 305");
    }

    @Test
    void leavesOutQueriesThatWentToAnotherHost() {
        scrape(pooler(LOCAL, 0), pooler("10.0.0.2", 0));
        scrape(pooler(LOCAL, 0), pooler("10.0.0.2", 200));

        assertThat(scrape(pooler(LOCAL, 0), pooler(LOCAL, 201)).getFirst()).endsWith(" 1");
    }

    @Test
    void forgetsADatabaseThatNoPoolerHas() {
        scrape(pooler(LOCAL, 1), pooler(LOCAL, 1));

        assertThat(scrape(List.of(), List.of())).isEmpty();
    }
}
