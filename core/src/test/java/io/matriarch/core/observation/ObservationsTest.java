package io.matriarch.core.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.protocol.id.Epoch;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ObservationsTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void knowsSinceWhenNobodyHoldsTheKey() {
        var observed = Observations.none(START)
                .keySeen(absent(1, 5, 0), START.plusSeconds(1))
                .keySeen(absent(1, 8, 0), START.plusSeconds(2));
        assertThat(observed.keySince()).isEqualTo(START.plusSeconds(1));
    }

    @Test
    void noticesThatSomebodyHeldTheKeyBetweenTwoAnswers() {
        var observed = Observations.none(START).keySeen(absent(1, 5, 0), START.plusSeconds(1));
        assertThat(observed.keySeen(absent(2, 9, 0), START.plusSeconds(2)).keySince())
                .isEqualTo(START.plusSeconds(2));
        assertThat(observed.keySeen(absent(1, 9, 7), START.plusSeconds(2)).keySince())
                .isEqualTo(START.plusSeconds(2));
    }

    private static LeaderKey absent(int epoch, long revision, long affirmedAt) {
        return new LeaderKey.Absent(new Epoch(epoch), revision).withAffirmedAt(affirmedAt);
    }
}
