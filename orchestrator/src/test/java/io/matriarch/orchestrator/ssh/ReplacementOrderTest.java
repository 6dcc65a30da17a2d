package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplacementOrderTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");

    private final ReplacementOrder order = new ReplacementOrder();

    @Test
    void aPrimaryWaitsForEveryStandbyOfItsCluster() throws InterruptedException {
        try (var _ = order.standby(CLUSTER)) {
            order.standby(CLUSTER).close();
            assertThat(order.awaitStandbys(CLUSTER, Duration.ofMillis(10))).isFalse();
            assertThat(order.awaitStandbys(new ClusterName("pg-other"), Duration.ZERO))
                    .isTrue();
        }
        assertThat(order.awaitStandbys(CLUSTER, Duration.ZERO)).isTrue();
    }
}
