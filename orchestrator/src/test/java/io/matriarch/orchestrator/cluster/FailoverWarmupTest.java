package io.matriarch.orchestrator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverWarmupTest {

    @Test
    void eachCrashBringsAnotherToLeadInEitherMode() {
        for (var quorum : new boolean[] {true, false}) {
            var leaders = FailoverWarmup.of(6, quorum);
            assertThat(leaders).hasSize(7);
            assertThat(IntStream.range(1, 7)).noneMatch(i -> Objects.equals(leaders.get(i), leaders.get(i - 1)));
        }
    }

    @Test
    void coversBothProofsOfAQuorumFailover() {
        assertThat(FailoverWarmup.eventsOf(3, true).toString())
                .contains(
                        "has stopped, and the candidate has every commit", "enough synchronous standbys have detached");
    }
}
