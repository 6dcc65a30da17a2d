package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeavyTailsTest {

    private static List<PlannedFault> draw(List<PlannedFault> planned) {
        return HeavyTails.draw(new RandomSource(1).of("test"), Duration.ofHours(1), planned);
    }

    @Test
    void mostDelaysAreShortAndNoneExceedsFiveSeconds() {
        var millis = draw(List.of()).stream()
                .mapToLong(delay -> delay.lasts().toMillis())
                .sorted()
                .toArray();
        assertThat(millis[millis.length / 2]).isBetween(15L, 25L);
        assertThat(millis[millis.length * 99 / 100]).isBetween(600L, 1_600L);
        assertThat(millis[millis.length - 1]).isEqualTo(5_000);
    }

    @Test
    void disksServersAgentsAndTheOrchestratorAreDelayed() {
        assertThat(draw(List.of()).stream().map(delay -> delay.fault().kind()).distinct())
                .containsExactlyInAnyOrder(
                        FaultKind.FSYNC_STALLED,
                        FaultKind.POSTMASTER_HUNG,
                        FaultKind.AGENT_FROZEN,
                        FaultKind.ORCHESTRATOR_PAUSED);
    }

    @Test
    void noDelayExtendsAnotherOrAPlannedStall() {
        var stall =
                new PlannedFault(Duration.ofSeconds(10), Duration.ofSeconds(5), new Fault.FsyncStalled(Target.LEADER));
        var delays = draw(List.of(stall));
        assertThat(delays)
                .noneMatch(delay ->
                        delay.until().toMillis() >= 10_000 && delay.at().toMillis() < 18_000);
        for (var i = 1; i < delays.size(); i++) {
            if (!delays.get(i).at().equals(delays.get(i - 1).at())) {
                assertThat(delays.get(i).at()).isGreaterThan(delays.get(i - 1).until());
            }
        }
    }
}
