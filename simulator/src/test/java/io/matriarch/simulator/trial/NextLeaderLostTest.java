package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A cluster of three loses its leader, and the next one as soon as that leads. */
class NextLeaderLostTest {

    /** In durability mode quorum; the first is back long before the second. */
    @Test
    void nobodyWaitsForTheSecondWhereTheThirdHasAllThatWasAcknowledged() {
        lastsLessThan(Duration.ofSeconds(20), "next-leader-lost-too");
    }

    /** In durability mode async; both are away for longer than two leases. */
    @Test
    void theThirdLeadsThoughItHasNotFollowedTheSecondYet() {
        lastsLessThan(Duration.ofSeconds(25), "new-leader-lost-before-anybody-follows");
    }

    private static void lastsLessThan(Duration bound, String name) {
        var plan = Corpus.named(name).orElseThrow();
        var settings = TrialSettings.defaults(Calibration.shipped()).of(plan);
        try (var trial = new Trial(AkkaRuntime.create())) {
            var result = trial.run(
                    settings, plan.plan(), plan.seed().orElseThrow(), History.Precision.MOMENTS, (_, _) -> {});
            assertThat(result.violations()).isEmpty();
            assertThat(result.outages())
                    .isNotEmpty()
                    .allSatisfy(outage -> assertThat(outage.total()).isLessThan(bound));
        }
    }
}
