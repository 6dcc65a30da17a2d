package io.matriarch.orchestrator.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollScheduleTest {

    private final PollSchedule schedule = new PollSchedule();

    @Test
    void looksRarelyWhileTheJournalStaysAsItIs() {
        assertThat(looks(11, OptionalLong.of(7), true)).isEqualTo(11);
        assertThat(looks(100, OptionalLong.of(7), true)).isEqualTo(10);
        assertThat(looks(11, OptionalLong.of(8), true)).isEqualTo(11);
    }

    @Test
    void looksInEveryRoundWhileAnAnswerIsMissing() {
        assertThat(looks(50, OptionalLong.of(7), false)).isEqualTo(50);
        assertThat(looks(50, OptionalLong.empty(), true)).isEqualTo(50);
    }

    private long looks(int rounds, OptionalLong end, boolean complete) {
        return IntStream.range(0, rounds)
                .filter(_ -> schedule.isDue(end, complete))
                .count();
    }
}
