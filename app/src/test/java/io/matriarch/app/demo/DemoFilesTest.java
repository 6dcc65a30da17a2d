package io.matriarch.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DemoFilesTest {

    private static final Ports PORTS = new Ports(5432, 8008, 2222, 7400, 2379, 2380, 2551, new SidecarPorts(0));

    @Test
    void declaresTheFirstNodePrimaryAndTheOthersReplicas() {
        assertThat(DemoFiles.inventory(DemoHosts.first(3), PORTS))
                .contains(
                        "        127.0.0.11: { pg_seq: 1, pg_role: primary }\n",
                        "        127.0.0.12: { pg_seq: 2, pg_role: replica }\n",
                        "        127.0.0.13: { pg_seq: 3, pg_role: replica }\n");
    }

    @Test
    void writesAnInventoryWithItsLevelsInPlace() {
        assertThat(DemoFiles.inventory(DemoHosts.first(2), PORTS)).startsWith("""
                all:
                  children:
                    pg-demo:
                      hosts:
                        127.0.0.11: { pg_seq: 1, pg_role: primary }
                        127.0.0.12: { pg_seq: 2, pg_role: replica }
                      vars:
                        pg_cluster: pg-demo
                """);
    }

    @Test
    void movesWhatIsAroundPostgresTogetherAndChangesNothingElse() {
        var moved = around(new Ports(5432, 8008, 2222, 7400, 2379, 2380, 2551, new SidecarPorts(1000)));
        var usual = around(PORTS);
        assertThat(moved.services()).hasSameSizeAs(usual.services());
        for (var service : usual.services()) {
            var other = moved.service(service.suffix()).orElseThrow();
            assertThat(other.port()).isEqualTo(service.port() + 1000);
            assertThat(other)
                    .usingRecursiveComparison()
                    .ignoringFields("port", "destinationPort")
                    .isEqualTo(service);
            assertThat(other.destinationPort())
                    .isEqualTo(service.destinationPort() == 5432 ? 5432 : service.destinationPort() + 1000);
        }
        assertThat(moved.pooler().orElseThrow().port()).isEqualTo(7432);
        assertThat(moved.balancer().orElseThrow().statsPort()).isEqualTo(10_101);
        assertThat(moved.metrics())
                .contains(new MetricsSpec(Optional.of(10_630), Optional.of(10_631), Optional.of(10_080)));
    }

    private static SidecarSettings around(Ports ports) {
        var read = InventoryParser.parse("demo.yml", DemoFiles.inventory(DemoHosts.first(2), ports), Map.of());
        assertThat(read).isInstanceOf(InventoryReading.Accepted.class);
        return ((InventoryReading.Accepted) read)
                .inventory()
                .cluster(DemoHosts.CLUSTER)
                .orElseThrow()
                .spec()
                .settings()
                .sidecars();
    }

    @Test
    void tellsPsqlOfEveryNode() {
        assertThat(new Login(5433).url(DemoHosts.first(2)))
                .isEqualTo(
                        "postgresql://demo:demo@127.0.0.11:5433,127.0.0.12:5433/demo?target_session_attrs=read-write");
    }
}
