package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReceiverSilenceTest {

    private long nanos;
    private final ReceiverSilence silence = new ReceiverSilence(() -> nanos);

    @Test
    void aStepOfTheWallClockNeitherMakesNorHidesASilence() {
        assertThat(aSecondLater("a", Duration.ofSeconds(9))).hasSeconds(9);
        assertThat(aSecondLater("b", Duration.ofMillis(300))).hasMillis(300);
        assertThat(aSecondLater("b", Duration.ofHours(1))).hasSeconds(2);
        assertThat(aSecondLater("b", Duration.ZERO)).hasSeconds(2);
    }

    private Duration aSecondLater(String message, Duration told) {
        nanos += 1_000_000_000L;
        silence.asking();
        return silence.bounded(message, told);
    }
}
