package io.matriarch.protocol.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscardableWalTest {

    private static final DiscardableWal NOTHING = DiscardableWal.nothing(new SystemIdentifier("7"));

    @Test
    void aTailReplacesWhatWasGivenUpOfItsTimeline() {
        var givenUp = NOTHING.withTimelines(1, 5).withTail(new Timeline(3), Lsn.parse("0/30"));

        assertThat(givenUp.text()).isEqualTo("7 1-2@0/0 4-5@0/0 3-3@0/30");
        assertThat(DiscardableWal.parse(givenUp.text())).contains(givenUp);
    }

    @Test
    void anOpenRangeEndsBeforeTheTimelineOfThePromotion() {
        assertThat(NOTHING.withTimelines(1, DiscardableWal.OPEN)
                        .writing(new Timeline(4))
                        .text())
                .isEqualTo("7 1-3@0/0");
    }

    @Test
    void theOldestDecisionsAreForgotten() {
        var givenUp = NOTHING;
        for (var timeline = 1; timeline <= 1000; timeline++) {
            givenUp = givenUp.withTail(new Timeline(timeline), new Lsn(timeline));
        }

        assertThat(givenUp.ranges()).hasSize(32);
        assertThat(givenUp.from(new Timeline(1))).isEmpty();
        assertThat(givenUp.from(new Timeline(1000))).contains(new Lsn(1000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pending", "7 ", "7 1-2", "7 1-2@x", "7 1-9999999999@0/0"})
    void anotherTextGivesUpNothing(String text) {
        assertThat(DiscardableWal.parse(text)).isEmpty();
    }
}
