package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code -Dpostgres.bin} selects the version of PostgreSQL. */
final class DefaultParametersSystemIT {

    @Test
    void theDefaultsLogTemporaryFilesWithoutBindParameters() throws IOException, SQLException {
        try (var herd = LocalServers.of(1)) {
            var server = herd.declare(1, Map.of("pg_defaults", "matriarch", "pg_log_temp_files", "true"));
            herd.bootstrap(1);
            try (var connection = server.superuser();
                    var statement = connection.prepareStatement(
                            "SELECT count(*) FROM (SELECT repeat(? || n, 200) FROM generate_series(1, 60000) n ORDER BY 1 OFFSET 0) sorted")) {
                statement.setString(1, "sesame");
                statement.execute();
            }

            assertThat(server.log()).contains("temporary file: ").doesNotContain("sesame");
            assertThat(server.query("SHOW log_autovacuum_min_duration")).isEqualTo("1s");
            assertThat(server.query("SHOW log_lock_waits")).isEqualTo("on");
        }
    }

    @ParameterizedTest
    @EnumSource(TuningSpec.Kind.class)
    void postgresAcceptsEachOfPigstysTemplates(TuningSpec.Kind kind) throws IOException {
        var sorted = new DatabaseSpec(
                new DatabaseName("sorted"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("POSIX"),
                -1,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        var usual = ClusterSettings.defaults();
        var settings = new ClusterSettings(
                        usual.rto(),
                        usual.rpoBytes(),
                        usual.namespace(),
                        usual.port(),
                        usual.restPort(),
                        Optional.empty(),
                        true,
                        "UTF8",
                        "C.UTF-8",
                        new TreeMap<>(),
                        List.of(),
                        List.of(sorted),
                        List.of())
                .withInterior(DatabaseSettings.NONE.with(new TuningSpec(kind, 0.01)));
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            var server = herd.declare(
                    1,
                    Map.of(
                            "pg_defaults",
                            "pigsty",
                            "pg_io_method",
                            "sync",
                            "pg_lc_collate",
                            "C",
                            "pg_lc_ctype",
                            "C",
                            "pg_optional_extensions",
                            "monitor.pg_stat_statements, public.not_installed"));
            herd.bootstrap(1);
            var major = Integer.parseInt(server.query("SHOW server_version_num")) / 10_000;

            assertThat(server.log()).doesNotContain("WARNING", "ERROR");
            assertThat(server.query("SHOW idle_in_transaction_session_timeout"))
                    .isEqualTo(
                            switch (kind) {
                                case OLTP, TINY -> "10min";
                                case OLAP -> "0";
                                case CRIT -> "1min";
                            });
            assertThat(server.query("SHOW wal_compression")).isEqualTo(major >= 15 ? "lz4" : "off");
            assertThat(server.query("SELECT current_setting('io_method', true)"))
                    .isEqualTo(major >= 18 ? "sync" : "null");
            assertThat(server.query("SELECT count(*) > 0 FROM monitor.pg_stat_statements"))
                    .isEqualTo("t");
            assertThat(server.query("SELECT upper('é')"))
                    .as("the builtin provider")
                    .isEqualTo(major >= 17 ? "É" : "é");
            assertThat(
                            server.query(
                                    "SELECT coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') FROM pg_database d WHERE datname = 'sorted'"))
                    .isEqualTo("c");
        }
    }
}
