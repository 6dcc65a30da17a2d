package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurationsTest {

    @Test
    void aTimeoutIsShownInTheLargestUnitThatLosesNothing() {
        assertThat(Durations.text(Duration.ZERO)).isEqualTo("0 ms");
        assertThat(Durations.text(Duration.ofMillis(1_500))).isEqualTo("1500 ms");
        assertThat(Durations.text(Duration.ofSeconds(90))).isEqualTo("90 s");
        assertThat(Durations.text(Duration.ofMinutes(5))).isEqualTo("5 min");
        assertThat(Durations.text(Duration.ofDays(2))).isEqualTo("48 h");
    }
}
