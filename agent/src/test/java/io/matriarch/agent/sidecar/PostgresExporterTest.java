package io.matriarch.agent.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.LeaseTimings;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.MetricsSpec;
import io.matriarch.protocol.spec.Periphery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PostgresExporterTest {

    private static Optional<Sidecar> exporter(Periphery periphery) {
        var config = new AgentConfig(
                InstanceId.parse("pg-test-1"),
                new NodeAddress("fd00::11"),
                "/srv/100% pg",
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults().withPeriphery(periphery),
                List.of(),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>(Map.of(MetricsSpec.ROLE.name(), new Secret("open sesame"))));
        return PostgresExporter.of(new Situation(config, Optional.empty(), false, Optional.empty(), false));
    }

    @Test
    void showsItsPasswordToNobody() {
        var exporter = exporter(Periphery.NONE.withMetrics(new MetricsSpec(Optional.of(9630), Optional.empty())))
                .orElseThrow();

        assertThat(exporter.command())
                .containsExactly(
                        "prometheus-postgres-exporter",
                        "--web.listen-address=[fd00::11]:9630",
                        "--extend.query-path=queries.yml");
        assertThat(exporter.environment())
                .containsEntry("DATA_SOURCE_PASS_FILE", "password")
                .containsEntry("DATA_SOURCE_USER", "dbuser_monitor")
                .hasEntrySatisfying(
                        "DATA_SOURCE_URI",
                        uri -> assertThat(uri)
                                .startsWith("/postgres?host=%2Fsrv%2F100%25+pg%2Fpg-test-1%2Fsockets&port=5432&"));
        assertThat(exporter.files()).containsEntry("password", "open sesame");
        assertThat(exporter.environment().toString()).doesNotContain("sesame");
    }

    @Test
    void isLeftOutWhereItIsNotWanted() {
        assertThat(exporter(Periphery.NONE)).isEmpty();
        assertThat(exporter(Periphery.NONE.withMetrics(new MetricsSpec(Optional.empty(), Optional.of(9631)))))
                .isEmpty();
    }
}
