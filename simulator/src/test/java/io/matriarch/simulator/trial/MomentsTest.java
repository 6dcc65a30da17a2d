package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.FaultTrigger;
import io.matriarch.simulator.fault.Moment;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Faults that wait for what others lead to. */
class MomentsTest {

    private final List<Long> keysTaken = new ArrayList<>();
    private final List<Long> begun = new ArrayList<>();

    @Test
    void aFaultComesSoLongAfterWhatItWaitedFor() {
        run(upon(Moment.KEY_TAKEN, new Fault.AgentKilled(Target.CANDIDATE)));
        assertThat(begun).hasSize(2);
        var since = keysTaken.stream().filter(at -> at > begun.getFirst()).findFirst();
        assertThat(since).contains(begun.getLast() - Duration.ofMillis(8).toNanos());
    }

    @Test
    void whatItWaitedForDoesNotComeAndNeitherDoesIt() {
        run(upon(Moment.ABANDONED, new Fault.AgentKilled(Target.CANDIDATE)));
        assertThat(begun).hasSize(1);
    }

    private static PlannedFault upon(Moment moment, Fault fault) {
        return new PlannedFault(
                Duration.ofSeconds(1),
                Duration.ZERO,
                fault,
                Optional.of(new FaultTrigger(moment, Duration.ofMillis(8))));
    }

    private void run(PlannedFault second) {
        var first = PlannedFault.at(Duration.ofSeconds(1), new Fault.Switchover());
        try (var trial = new Trial(AkkaRuntime.create())) {
            var result = trial.run(
                    TrialSettings.defaults(Calibration.shipped()),
                    new FaultPlan(3, List.of(first, second)),
                    1,
                    History.Precision.MOMENTS,
                    this::heard);
            assertThat(result.violations()).isEmpty();
        }
    }

    private void heard(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.KeyTaken _ -> keysTaken.add(atNanos);
            case TraceEvent.FaultBegan _ -> begun.add(atNanos);
            default -> {}
        }
    }
}
