package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SafetyInEveryTrialTest {

    @ParameterizedTest
    @CsvSource({
        "with-standby-cluster, pg-a",
        "with-standby-cluster, pg-b",
        "site-switchover, pg-a",
        "site-switchover, pg-b"
    })
    void eachClusterIsChecked(String command, String cluster) {
        var json = "{\"nodes\": 3, \"faults\": [{\"at\": \"1s\", \"fault\": \"command\", \"name\": \"%s\"}]}"
                .formatted(command);
        var plan = ((PlanReading.Read) PlanFile.read("plan.json", json)).plan().plan();

        try (var trial = new Trial(AkkaRuntime.create(), world -> {
            if (world.spec.name().value().equals(cluster)) {
                forbidden(world.nodes.firstKey(), world.nodes.lastKey()).forEach(world.history::note);
            }
        })) {
            var result = trial.run(TrialSettings.defaults(Calibration.shipped()), plan, 1, History.Precision.MOMENTS);

            assertThat(result.violations())
                    .extracting(found -> found.invariant().number())
                    .contains(1, 2, 3, 5, 6, 13, 14, 15, 16, 17);
            assertThat(result.violations())
                    .extracting(Violation::what)
                    .anyMatch(what -> what.endsWith("that no operator gave up"));
        }
    }

    /** A forged history in which two servers write without the leader key, and no disk has their commits. */
    private static List<TraceEvent> forbidden(InstanceId one, InstanceId other) {
        var first = new Timeline(1);
        return List.of(
                new TraceEvent.EpochRecorded(new Epoch(9), one.value(), 1),
                new TraceEvent.EpochRecorded(new Epoch(8), other.value(), 1),
                new TraceEvent.WorkBegun(
                        one, new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty()), new Epoch(7)),
                new TraceEvent.BecameWritable(one, first, first, Lsn.ZERO),
                new TraceEvent.WriteAcknowledged(1, one, first, new Lsn(100), 0),
                new TraceEvent.BecameWritable(other, first, first, Lsn.ZERO),
                new TraceEvent.WriteAcknowledged(2, other, first, new Lsn(100), 0),
                new TraceEvent.WriteAcknowledged(3, one, first, new Lsn(200), 0),
                new TraceEvent.DataReplaced(one, "clone", false),
                new TraceEvent.EventPersisted(
                        "journal",
                        2,
                        "writer",
                        new InstanceJoined(other, first, "streams", Optional.empty(), Optional.empty(), Instant.EPOCH)),
                new TraceEvent.AgentEnded(one, "broken: an exception"));
    }
}
