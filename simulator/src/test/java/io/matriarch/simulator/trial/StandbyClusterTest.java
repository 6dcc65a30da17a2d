package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.fault.ZoneLayout;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Trials of a cluster that follows a server outside. */
class StandbyClusterTest {

    private final List<TraceEvent> traceEvents = new ArrayList<>();

    private TrialResult run(PlannedFault... faults) {
        try (var trial = new Trial(AkkaRuntime.create())) {
            return trial.run(
                    TrialSettings.defaults(Calibration.shipped()),
                    new FaultPlan(3, 0, true, false, List.of(faults), ZoneLayout.NONE, SyncLayout.DEFAULT),
                    1,
                    History.Precision.MOMENTS,
                    (_, traceEvent) -> traceEvents.add(traceEvent));
        }
    }

    @Test
    void itsLeaderStreamsFromOutsideAndTheOthersFromItsLeader() {
        assertThat(run().violations()).isEmpty();
        assertThat(traceEvents)
                .noneMatch(TraceEvent.BecameWritable.class::isInstance)
                .noneMatch(TraceEvent.WriteFailed.class::isInstance)
                .filteredOn(TraceEvent.StreamingBegan.class::isInstance)
                .extracting(began -> ((TraceEvent.StreamingBegan) began).upstream())
                .containsExactly(
                        InstanceId.parse("pg-elsewhere-1"), InstanceId.parse("pg-sim-1"), InstanceId.parse("pg-sim-1"));
    }

    @Test
    void clientsWriteToItFromWhenItIsDeclaredToBeNone() {
        var result = run(PlannedFault.at(Duration.ofSeconds(3), new Fault.ClusterPromoted()));
        assertThat(result.violations()).isEmpty();
        assertThat(traceEvents)
                .filteredOn(TraceEvent.WriteAcknowledged.class::isInstance)
                .hasSizeGreaterThan(500);
        assertThat(traceEvents)
                .filteredOn(TraceEvent.BecameWritable.class::isInstance)
                .hasSize(1);
    }

    /** They have what the next server outside lacks. */
    @Test
    void allOfItIsRewoundWhenItsUpstreamFailsOver() {
        assertThat(run(PlannedFault.at(Duration.ofSeconds(3), new Fault.UpstreamReplaced(true)))
                        .violations())
                .isEmpty();
        assertThat(traceEvents)
                .filteredOn(TraceEvent.WalDiscarded.class::isInstance)
                .hasSize(3);
    }

    @Test
    void followsItsUpstreamAgainWhenThatIsBack() {
        var gone = new PlannedFault(Duration.ofSeconds(3), Duration.ofSeconds(20), new Fault.UpstreamCrashed());
        var away = new PlannedFault(Duration.ofSeconds(30), Duration.ofSeconds(15), new Fault.UpstreamCutOff());
        assertThat(run(gone, away).violations()).isEmpty();
        assertThat(traceEvents)
                .filteredOn(traceEvent -> traceEvent instanceof TraceEvent.StreamingBegan began
                        && began.upstream().equals(InstanceId.parse("pg-elsewhere-1")))
                .hasSize(3);
    }
}
