package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.GuessedCalibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.fault.Target;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrialSettingsTest {

    private static final TrialSettings USUAL = TrialSettings.defaults(GuessedCalibration.guessed());

    private static TrialSettings withAFaultAt(int seconds) {
        var fault = new PlannedFault(
                Duration.ofSeconds(seconds), Duration.ofSeconds(20), new Fault.DiskRunsFull(Target.LEADER));
        return USUAL.of(StoredPlan.of(1, new FaultPlan(3, List.of(fault))));
    }

    @Test
    void aPlanWhoseFaultsComeLateMakesItsTrialLonger() {
        assertThat(withAFaultAt(300).faultWindow()).isEqualTo(Duration.ofSeconds(320));
        assertThat(withAFaultAt(300).length()).isEqualTo(Duration.ofSeconds(395));
    }

    @Test
    void everyOtherPlanKeepsTheLengthAndHasNoLocalClientUnlessItAsks() {
        assertThat(withAFaultAt(40))
                .isEqualTo(USUAL.withWorkload(USUAL.workload().withoutLocalClient()));
    }
}
