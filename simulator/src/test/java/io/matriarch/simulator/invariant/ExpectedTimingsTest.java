package io.matriarch.simulator.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.history.Bounds;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectedTimingsTest {

    @Test
    void areKnownOfTheUsualBounds() {
        assertThat(ExpectedTimings.of(Bounds.DEFAULT))
                .isEqualTo(new Timings(
                        new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(2)),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(2),
                        Duration.ofMillis(1_500),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(20),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(10)));
    }

    @ParameterizedTest
    @CsvSource({"9, 0", "10, 1048576", "17, 0", "30, 0", "61, 5", "3600, 0"})
    void areThoseOfTheProduct(int seconds, long rpoBytes) {
        var bounds = new Bounds(Duration.ofSeconds(seconds), rpoBytes);
        assertThat(Timings.of(ClusterSettings.defaults().withRtoAndRpo(bounds.rto(), rpoBytes)))
                .isEqualTo(ExpectedTimings.of(bounds));
    }
}
