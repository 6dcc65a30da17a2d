package io.matriarch.agent.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PostgresExporterTest {

    private static final ClusterSettings WITH_PG_EXPORTER = ClusterSettings.defaults()
            .withPeriphery(SidecarSettings.NONE
                    .withMetrics(new MetricsSpec(Optional.of(9630), Optional.of(9631), Optional.empty()))
                    .withPooler(Optional.of(new PoolerSpec(6432, PoolMode.TRANSACTION, List.of(), List.of()))))
            .withNamed(new TreeMap<>(Map.of("pg_exporter_program", "/opt/pg_exporter")));

    private static Optional<Sidecar> exporter(SidecarSettings periphery) {
        return PostgresExporter.of(facts(ClusterSettings.defaults().withPeriphery(periphery), "pg-test-1"), List.of());
    }

    private static SidecarFacts facts(ClusterSettings settings, String leader) {
        var config = new AgentConfig(
                InstanceId.parse("pg-test-1"),
                new NodeAddress("fd00::11"),
                "/srv/100% pg",
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                settings,
                List.of(),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>(Map.of(MetricsSpec.ROLE.name(), new Secret("open sesame"))));
        return new SidecarFacts(
                config, Optional.of(InstanceId.parse(leader)), false, Optional.empty(), false, Optional.empty());
    }

    @Test
    void showsItsPasswordToNobody() {
        var exporter = exporter(SidecarSettings.NONE.withMetrics(
                        new MetricsSpec(Optional.of(9630), Optional.empty(), Optional.empty())))
                .orElseThrow();

        assertThat(exporter.command())
                .containsExactly(
                        "prometheus-postgres-exporter",
                        "--web.listen-address=[fd00::11]:9630",
                        "--extend.query-path=queries.yml",
                        "--no-collector.database");
        assertThat(exporter.environment())
                .containsEntry("PGPASSFILE", "password")
                .containsEntry("DATA_SOURCE_USER", "dbuser_monitor")
                .hasEntrySatisfying(
                        "DATA_SOURCE_URI",
                        uri -> assertThat(uri)
                                .startsWith("/postgres?host=%2Fsrv%2F100%25%20pg%2Fpg-test-1%2Fsockets&port=5432&"));
        assertThat(exporter.files())
                .containsEntry("password", "/srv/100% pg/pg-test-1/sockets:*:*:dbuser_monitor:open sesame");
        assertThat(exporter.environment().toString()).doesNotContain("sesame");
    }

    @Test
    void isLeftOutWhereItIsNotWanted() {
        assertThat(exporter(SidecarSettings.NONE)).isEmpty();
        assertThat(exporter(SidecarSettings.NONE.withMetrics(
                        new MetricsSpec(Optional.empty(), Optional.of(9631), Optional.empty()))))
                .isEmpty();
    }

    @Test
    void pgExporterReadsItsPasswordFromAFile() {
        var exporter = PostgresExporter.of(facts(WITH_PG_EXPORTER, "pg-test-1"), List.of())
                .orElseThrow();

        assertThat(exporter.command())
                .containsExactly(
                        "/opt/pg_exporter", "--web.listen-address=[fd00::11]:9630", "--config=/etc/pg_exporter.yml");
        assertThat(exporter.files().get("url")).startsWith("postgresql://dbuser_monitor:open%20sesame@/postgres?host=");
        assertThat(exporter.environment().toString())
                .contains("PG_EXPORTER_URL_FILE=url")
                .doesNotContain("sesame");
    }

    @Test
    void pgExporterReadsThePoolerThatServesThisInstancesClients() {
        var own = WITH_PG_EXPORTER.withNamed(new TreeMap<>(
                Map.of("pg_exporter_program", "/opt/pg_exporter", "pgbouncer_exporter_collectors", "/etc/pooler.yml")));
        var onPrimary =
                PostgresExporter.ofPooler(facts(WITH_PG_EXPORTER, "pg-test-1")).orElseThrow();
        var onStandby = PostgresExporter.ofPooler(facts(own, "pg-test-2")).orElseThrow();

        assertThat(onPrimary.files().get("url")).contains("pg-test-1%2Fpgbouncer-leader&port=6433");
        assertThat(onPrimary.command()).endsWith("--config=/etc/pg_exporter.yml");
        assertThat(onStandby.files().get("url")).contains("pg-test-1%2Fpgbouncer&port=6432");
        assertThat(onStandby.command()).endsWith("--config=/etc/pooler.yml");
    }
}
