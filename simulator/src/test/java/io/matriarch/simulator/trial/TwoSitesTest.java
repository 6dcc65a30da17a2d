package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.trace.TracePrinter;
import org.junit.jupiter.api.Test;

class TwoSitesTest {
    private static final String SWITCH = "{\"at\": \"%ds\", \"fault\": \"command\", \"name\": \"site-switchover\"}";

    @Test
    void switchesThereAndBack() {
        var plan = ((PlanReading.Read) read(SWITCH.formatted(2))).plan().plan();
        var settings = TrialSettings.defaults(Calibration.shipped());
        var story = new TracePrinter(TracePrinter.TO_THE_END);
        try (var trial = new Trial(AkkaRuntime.create())) {
            var result = trial.run(settings, plan, 4, History.Precision.MOMENTS, story);

            assertThat(result.violations()).isEmpty();
            assertThat(String.join("\n", story.tell(result)))
                    .containsSubsequence("pg-b is the writable site", "pg-a is the writable site");
        }
    }

    @Test
    void aPlanOfTwoSitesHasNoOtherFault() {
        assertThat(read("{\"at\": \"2s\", \"fault\": \"switchover\"}").toString())
                .contains("goes with no other fault");
    }

    private static PlanReading read(String second) {
        return PlanFile.read(
                "sites.json", "{\"nodes\": 3, \"faults\": [%s, %s]}".formatted(SWITCH.formatted(1), second));
    }
}
