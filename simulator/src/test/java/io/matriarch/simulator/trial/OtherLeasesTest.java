package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some times follow {@code pg_rto} and others do not. With the default, which the gate has, they may fit by chance. */
class OtherLeasesTest {

    private static final int SEEDS = 200;

    @ParameterizedTest
    @ValueSource(ints = {9, 90})
    void singleFaultsBreakNothingWithAnRtoOf(int seconds) {
        var settings = TrialSettings.defaults(Calibration.shipped())
                .withBounds(Duration.ofSeconds(seconds), Bounds.DEFAULT.rpoBytes());
        try (var trial = new Trial(AkkaRuntime.create())) {
            // ./dev test runs only the first seeds; --all and the release run all.
            for (var seed = 1; seed <= Integer.getInteger("leases.seeds", SEEDS); seed++) {
                var plan = settings.draw(Profile.named("single-fault"), seed);
                assertThat(trial.run(settings, plan, seed, History.Precision.MOMENTS)
                                .violations())
                        .as("seed %d", seed)
                        .isEmpty();
            }
        }
    }

    @Test
    void plansCanBeDrawnForTheLongestRto() {
        var settings = TrialSettings.defaults(Calibration.shipped()).withBounds(Duration.ofHours(1), 0);
        for (var seed = 1; seed <= SEEDS; seed++) {
            assertThat(settings.draw(Profile.named("swarm"), seed).faults()).isNotEmpty();
        }
    }
}
