package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlanError;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole trials in quorum mode in which all hosts of a zone fail at once. */
final class ZoneLossTest {

    private static final TrialSettings QUORUM =
            TrialSettings.defaults(Calibration.shipped()).withBounds(Duration.ofSeconds(30), 0);
    private static final Trial TRIAL = new Trial(AkkaRuntime.create());

    @AfterAll
    static void close() {
        TRIAL.close();
    }

    private static TrialResult run(FaultPlan plan, long seed) {
        return TRIAL.run(QUORUM, plan, seed, History.Precision.MOMENTS);
    }

    private static FaultPlan plan(String json) {
        return ((PlanReading.Read) PlanFile.read("plan.json", json)).plan().plan();
    }

    /** What pg-sim-2, the only instance of zone b, has and does while zone a is down. */
    private static final class Survivor implements History.Listener {

        private final List<Lsn> acknowledged = new ArrayList<>();
        private Lsn received = Lsn.ZERO;
        private boolean promoted;
        private boolean zoneIsBack;

        @Override
        public void on(long atNanos, TraceEvent traceEvent) {
            zoneIsBack |= traceEvent instanceof TraceEvent.FaultEnded ended
                    && ended.fault().fault() instanceof Fault.PowerLost;
            if (zoneIsBack) {
                return;
            }
            if (traceEvent instanceof TraceEvent.WriteAcknowledged write) {
                acknowledged.add(write.end());
            } else if (traceEvent instanceof TraceEvent.Heard(var _, var report)
                    && report.instance().seq() == 2) {
                promoted |= report.postgres().mayBeWritable();
                received = promoted ? received : report.postgres().position().orElse(received);
            }
        }

        long missingWrites() {
            assertThat(acknowledged).isNotEmpty();
            return acknowledged.stream().filter(end -> !received.isAtLeast(end)).count();
        }
    }

    /** Three hosts in the zones a, b and a. The link to b stalls, and then a is lost with the primary. */
    private static Survivor stalledLinkThenLoss(String sync, long seed) {
        var plan = plan("""
                { "nodes": 3, "zones": 2, "cross_zone_sync": "%s", "faults": [
                  {"at": "2s", "lasts": "1.5s", "fault": "replication-broken", "target": "other_zone"},
                  {"at": "3s", "lasts": "15s", "fault": "power-lost", "target": "leader_zone"} ] }
                """.formatted(sync));
        var survivor = new Survivor();
        var result = TRIAL.run(QUORUM, plan, seed, History.Precision.MOMENTS, survivor);
        assertThat(result.violations()).isEmpty();
        assertThat(result.losses()).isEmpty();
        return survivor;
    }

    /** Without the setting the policy rightly promotes no standby: the writes come back only with the zone. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyAcknowledgedWriteOutlivesTheZoneOnlyWithTheSetting(long seed) {
        var with = stalledLinkThenLoss("require", seed);
        var without = stalledLinkThenLoss("off", seed);

        assertThat(with.missingWrites()).isZero();
        assertThat(with.promoted).isTrue();
        assertThat(without.missingWrites()).isPositive();
        assertThat(without.promoted).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zone-loss", "zone-loss-no-orchestrator"})
    void withThreeZonesWritesResumeWhileTheZoneIsDown(String profile) {
        for (var seed = 1; seed <= 3; seed++) {
            var result = run(QUORUM.draw(Profile.named(profile), seed), seed);

            assertThat(result.violations()).isEmpty();
            assertThat(result.losses()).isEmpty();
            assertThat(result.outages()).allMatch(outage -> outage.total().compareTo(Duration.ofSeconds(15)) < 0);
        }
    }

    @Test
    void preferWritesOnInTheLastZoneAndRequireWaitsForTheOther() {
        var json = """
                { "nodes": 4, "zones": 2, "cross_zone_sync": "%s", "faults": [
                  {"at": "2s", "lasts": "15s", "fault": "host-crashed", "target": "leader_zone"} ] }
                """;
        var prefer = run(plan(json.formatted("prefer")), 1);
        var require = run(plan(json.formatted("require")), 1);

        assertThat(List.of(prefer, require)).allSatisfy(result -> {
            assertThat(result.violations()).isEmpty();
            assertThat(result.losses()).isEmpty();
        });
        assertThat(prefer.outages().getFirst().total()).isLessThan(Duration.ofSeconds(5));
        assertThat(require.outages().getFirst().total()).isGreaterThan(Duration.ofSeconds(15));
    }

    @Test
    void refusesASettingWithoutZones() {
        assertThat(PlanFile.read("plan.json", "{\"nodes\": 3, \"cross_zone_sync\": \"always\", \"faults\": []}"))
                .isInstanceOfSatisfying(
                        PlanReading.Refused.class,
                        refused -> assertThat(refused.errors())
                                .map(PlanError::rule)
                                .containsExactly(
                                        "expected off, prefer or require",
                                        "expected the number of zones, from 2 to 9"));
    }
}
