package io.matriarch.agent.parameter;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.postgres.TuningSpec.Kind;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TuningTest {

    private static final long GIGABYTE = 1L << 30;
    private static final Machine BIG = new Machine(256 * GIGABYTE, 32, 4000 * GIGABYTE);
    private static final Machine SMALL = new Machine(GIGABYTE / 4, 1, 10 * GIGABYTE);

    @Test
    void aQuarterOfTheMemoryIsPostgresqlsOwnUnlessAnotherShareIsDeclared() {
        assertThat(Tuning.of(TuningSpec.DEFAULT, BIG))
                .containsEntry("shared_buffers", "65536MB")
                .containsEntry("effective_cache_size", "196608MB")
                .containsEntry("max_connections", "500");
        assertThat(Tuning.of(new TuningSpec(Kind.OLTP, 0.4), BIG)).containsEntry("shared_buffers", "104857MB");
    }

    @Test
    void longQueriesGetMoreMemoryAndMoreProcesses() {
        var transactions = Tuning.of(new TuningSpec(Kind.OLTP, 0.25), BIG);
        var queries = Tuning.of(new TuningSpec(Kind.OLAP, 0.25), BIG);
        assertThat(transactions)
                .containsEntry("work_mem", "131MB")
                .containsEntry("max_parallel_workers_per_gather", "6");
        assertThat(queries).containsEntry("work_mem", "524MB").containsEntry("max_parallel_workers_per_gather", "16");
    }

    @Test
    void temporaryFilesPutStatementsIntoTheLogOnlyWhereSlowOnesGoThere() {
        var applied = ClusterSettings.defaults().withNamed(new TreeMap<>(Map.of("pg_log_temp_files", "true")));

        assertThat(Tuning.logging(ClusterSettings.defaults(), Map.of("log_min_duration_statement", "1s")))
                .as("until the first apply after an upgrade")
                .containsOnlyKeys("log_autovacuum_min_duration");
        assertThat(Tuning.logging(applied, Map.of())).containsOnlyKeys("log_autovacuum_min_duration");
        assertThat(Tuning.logging(applied, Map.of("log_min_duration_statement", "-1")))
                .containsOnlyKeys("log_autovacuum_min_duration");
        assertThat(Tuning.logging(applied, Map.of("log_min_duration_statement", "1s")))
                .containsEntry("log_temp_files", "100MB");
    }

    /** They have to start everywhere, and a standby with what its primary has. */
    @ParameterizedTest
    @EnumSource(Kind.class)
    void aSmallMachineGetsWhatPostgresqlNeedsAndAsManyConnectionsAsABigOne(Kind kind) {
        var spec = new TuningSpec(kind, 0.25);
        var small = Tuning.of(spec, SMALL);
        assertThat(small).containsEntry("shared_buffers", "128MB").containsEntry("max_wal_size", "1024MB");
        assertThat(small.get("max_connections")).isEqualTo(Tuning.of(spec, BIG).get("max_connections"));
    }
}
