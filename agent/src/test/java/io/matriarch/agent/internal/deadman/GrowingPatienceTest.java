package io.matriarch.agent.internal.deadman;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GrowingPatienceTest {

    private static final Duration USUAL = Duration.ofSeconds(1);

    private final AtomicLong now = new AtomicLong(-5);
    private final GrowingPatience patience = new GrowingPatience(now::get);

    private void lostAfter(Duration time) {
        now.addAndGet(time.toNanos());
        patience.lost();
    }

    @Test
    void isAsUsualWithTheFirstAndItsSuccessor() {
        assertThat(patience.of(USUAL)).isEqualTo(USUAL);
        lostAfter(Duration.ZERO);
        assertThat(patience.of(USUAL)).isEqualTo(USUAL);
    }

    @Test
    void doublesWithEachThatIsGivenUpSoonAfterTheLastAndNotForEver() {
        lostAfter(Duration.ZERO);
        lostAfter(Duration.ofSeconds(2));
        assertThat(patience.of(USUAL)).isEqualTo(Duration.ofSeconds(2));
        for (var more = 0; more < 9; more++) {
            lostAfter(Duration.ofSeconds(9));
        }
        assertThat(patience.of(USUAL)).isEqualTo(Duration.ofSeconds(8));
    }

    @Test
    void isAsUsualAgainAfterAWhile() {
        lostAfter(Duration.ZERO);
        lostAfter(Duration.ofSeconds(2));
        lostAfter(GrowingPatience.SOON);
        assertThat(patience.of(USUAL)).isEqualTo(USUAL);
    }
}
