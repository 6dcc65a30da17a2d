package io.matriarch.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AssignmentAgeTest {
    private static final AssignmentAge STARTED = AssignmentAge.unknown(0);

    @Test
    void anAssignmentFromTheStateFileIsNotCurrentWhileTheOrchestratorWithholdsItsOwn() {
        assertThat(STARTED.isCurrent(at(0))).isFalse();
        assertThat(STARTED.connected(at(1)).isCurrent(at(1))).isFalse();
    }

    @Test
    void oneThatComesOverANewConnectionIsCurrentForAMoment() {
        var age = STARTED.connected(at(1)).received(at(1));

        assertThat(age.isCurrent(at(2))).isTrue();
        assertThat(age.isCurrent(at(10))).isFalse();
        assertThat(age.received(at(16)).isCurrent(at(17))).isTrue();
    }

    @Test
    void oneThatAPartitionHasHeldUpIsNot() {
        var late = STARTED.connected(at(1)).received(at(1)).received(at(60));

        assertThat(late.isCurrent(at(60))).isFalse();
        assertThat(late.received(at(75)).isCurrent(at(75))).isTrue();
    }

    private static long at(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
