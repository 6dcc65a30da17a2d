package io.matriarch.orchestrator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {

    @Test
    void threeStallsInARowAreWaitedOutAndTheFourthIsNot() {
        var stall = new StallDetector();

        assertThat(LongStream.of(0, 5, 10, 15, 20, 25, 26)
                        .mapToObj(at -> stall.isCatchingUp(Instant.ofEpochSecond(at))))
                .containsExactly(false, true, true, true, false, true, false);
    }
}
