package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In some trials etcd knows an earlier cluster of that name. */
class NameUsedAgainTest {

    private Epoch before = Epoch.NONE;
    private Epoch first = Epoch.NONE;
    private int used;

    @Test
    void theFirstLeaderLeadsAfterTheLastOfTheEarlierCluster() {
        try (var trial = new Trial(AkkaRuntime.create())) {
            for (var seed = 1; seed <= 12; seed++) {
                before = Epoch.NONE;
                first = Epoch.NONE;
                var result = trial.run(
                        TrialSettings.defaults(Calibration.shipped()),
                        new FaultPlan(3, List.of()),
                        seed,
                        History.Precision.MOMENTS,
                        this::heard);
                assertThat(result.violations()).isEmpty();
                assertThat(first).isEqualTo(before.next());
                used += before.equals(Epoch.NONE) ? 0 : 1;
            }
        }
        assertThat(used).isBetween(1, 11);
    }

    private void heard(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, BootstrapStarted started)) {
            first = started.epoch();
        } else if (traceEvent instanceof TraceEvent.EpochRecorded recorded && first.equals(Epoch.NONE)) {
            before = recorded.epoch();
        }
    }
}
