package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Write rate, local client and stalls in whole trials. */
class WorkloadTrialTest {

    private static final TrialSettings DEFAULTS = TrialSettings.defaults(Calibration.shipped());
    private static final long SECOND = 1_000_000_000L;

    private final NavigableMap<Long, TraceEvent.WriteAcknowledged> acknowledged = new TreeMap<>();
    private final NavigableMap<Long, TraceEvent.Heard> heard = new TreeMap<>();
    private final NavigableMap<Long, TraceEvent.EventPersisted> persisted = new TreeMap<>();
    private long faultNanos;

    @Test
    void eachClientWritesAtTheConfiguredRate() {
        run(new Workload(100_000, true, false));
        var from = acknowledged.ceilingEntry(20 * SECOND).getValue().end();
        var to = acknowledged.ceilingEntry(120 * SECOND - SECOND / 2).getValue().end();
        assertThat(to.bytesAheadOf(from) / 100).isBetween(285_000L, 315_000L);
    }

    @Test
    void theLocalClientWritesToACutOffPrimaryAndEndsNoOutage() {
        var result = run(
                new Workload(0, true, false),
                new PlannedFault(Duration.ofSeconds(2), Duration.ofSeconds(30), new Fault.NodeCutOff(Target.LEADER)));
        assertThat(acknowledged
                        .subMap(faultNanos + SECOND, faultNanos + 4 * SECOND)
                        .values())
                .hasSizeGreaterThan(10)
                .allMatch(TraceEvent.WriteAcknowledged::local);
        assertThat(result.losses())
                .singleElement()
                .satisfies(loss -> assertThat(loss.writes()).isGreaterThan(10));
        assertThat(result.outages().getFirst().beganNanos()).isLessThanOrEqualTo(faultNanos);
        assertThat(result.disruptions()).isEmpty();
    }

    @Test
    void aPausedOrchestratorDecidesNothingUntilItRunsAgain() {
        run(
                new Workload(0, true, false),
                new PlannedFault(Duration.ofSeconds(2), Duration.ofSeconds(4), new Fault.OrchestratorPaused()),
                PlannedFault.at(Duration.ofSeconds(3), new Fault.Switchover()));
        assertThat(persisted.ceilingKey(faultNanos)).isBetween(faultNanos + 4 * SECOND, faultNanos + 5 * SECOND);
        assertThat(heard.subMap(faultNanos + SECOND, faultNanos + 3 * SECOND))
                .as("its connections stay open")
                .isNotEmpty();
    }

    @Test
    void needlessFailoversAreCountedWhereThereAreOnlyStalls() {
        var busy = DEFAULTS.of(Profile.named("quorum-busy"));
        assertThat(busy.bounds().isQuorum()).isTrue();
        assertThat(busy.workload()).isEqualTo(new Workload(2 << 20, true, true));
        assertThat(busy.isOnlyBusy(busy.draw(Profile.named("quorum-busy"), 1))).isTrue();
        assertThat(busy.isOnlyBusy(busy.draw(Profile.named("host-crashed"), 1))).isFalse();
        assertThat(run(new Workload(0, true, true)).disruptions()).isPresent();
    }

    @Test
    void aStoredPlanHasALocalClientOnlyIfItSaysSo() {
        assertThat(DEFAULTS.withWorkload(new Workload(0, true, false))
                        .of(StoredPlan.of(1, new FaultPlan(3, List.of())))
                        .workload())
                .isEqualTo(Workload.REMOTE_ONLY);
    }

    private TrialResult run(Workload workload, PlannedFault... faults) {
        try (var trial = new Trial(AkkaRuntime.create())) {
            return trial.run(
                    DEFAULTS.withWorkload(workload),
                    new FaultPlan(3, List.of(faults)),
                    1,
                    History.Precision.MOMENTS,
                    this::hear);
        }
    }

    private void hear(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write -> acknowledged.put(atNanos, write);
            case TraceEvent.Heard report -> heard.put(atNanos, report);
            case TraceEvent.EventPersisted event -> persisted.put(atNanos, event);
            case TraceEvent.FaultBegan _ -> faultNanos = faultNanos == 0 ? atNanos : faultNanos;
            default -> {}
        }
    }
}
