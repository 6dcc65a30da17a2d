package io.matriarch.agent.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {

    private static final Duration USUAL = Duration.ofSeconds(1);

    private final AtomicLong now = new AtomicLong(-5);
    private final AdaptiveTimeout timeout = new AdaptiveTimeout(now::get);

    private void lostAfter(Duration time) {
        now.addAndGet(time.toNanos());
        timeout.lost();
    }

    @Test
    void isAsUsualWithTheFirstAndItsSuccessor() {
        assertThat(timeout.of(USUAL)).isEqualTo(USUAL);
        lostAfter(Duration.ZERO);
        assertThat(timeout.of(USUAL)).isEqualTo(USUAL);
    }

    @Test
    void doublesWithEachThatIsGivenUpSoonAfterTheLastAndNotForEver() {
        lostAfter(Duration.ZERO);
        lostAfter(Duration.ofSeconds(2));
        assertThat(timeout.of(USUAL)).isEqualTo(Duration.ofSeconds(2));
        for (var more = 0; more < 9; more++) {
            lostAfter(Duration.ofSeconds(9));
        }
        assertThat(timeout.of(USUAL)).isEqualTo(Duration.ofSeconds(8));
    }

    @Test
    void isAsUsualAgainAfterAWhile() {
        lostAfter(Duration.ZERO);
        lostAfter(Duration.ofSeconds(2));
        lostAfter(AdaptiveTimeout.SOON);
        assertThat(timeout.of(USUAL)).isEqualTo(USUAL);
    }
}
