package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every path to a writable primary that ADR 11 lists under L2, while all checkpointers are late most of the time. */
class LateCheckpointerTest {
    private static final Duration LATE = Duration.ofSeconds(6);
    private static final Duration IN_TIME = Duration.ofMillis(500);

    /** The seed of two sites draws further faults, which can hide a late checkpointer. */
    private static final int SITE_SEEDS = 6;

    private final List<String> unprotected = new ArrayList<>();

    /** Each epoch of each cluster in which commits have waited for standbys that etcd relies on. */
    private final Set<String> protectedEpochs = new TreeSet<>();

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            bootstrap            | 1 | 0 |                         | "fault": "pause", "lasts": "1s"
            restart in place     | 1 | 0 |                         | "fault": "restart", "target": "leader"
            failover             | 2 | 0 |                         | "fault": "host-crashed", "target": "leader", "lasts": "30s"
            switchover           | 2 | 0 |                         | "fault": "switchover"
            restore              | 2 | 0 |                         | "fault": "command", "name": "restore"
            major upgrade        | 2 | 0 |                         | "fault": "command", "name": "upgrade"
            adoption             | 1 | 0 |                         | "fault": "command", "name": "adopt"
            promotion            | 1 | 0 | "standby_cluster": true,| "fault": "cluster-promoted"
            change of mode       | 1 | 1 |                         | "fault": "durability-changed", "lasts": "30s"
            return of a standby  | 1 | 0 | "sync_strict": false,   | "fault": "host-crashed", "target": "standby", "lasts": "20s"
            planned site switch  | 2 | 0 |                         | "fault": "command", "name": "site-switchover"
            forced site promotion| 1 | 0 |                         | "fault": "command", "name": "site-disaster"
            """)
    void noCommitIsAcknowledgedAloneWhileEtcdReliesOnStandbys(
            String path, int primaries, int rpoMebibytes, String option, String fault) {
        var text = """
                {%s "nodes": %d, "settings": {"pg_rpo": %d}, "faults": [{"at": "21s", %s}]}""".formatted(
                        option == null ? "" : option, path.startsWith("return") ? 2 : 3, rpoMebibytes << 20, fault);
        var plan = ((PlanReading.Read) PlanFile.read(path, text)).plan();

        try (var trial = new Trial(AkkaRuntime.create(), this::watch)) {
            for (var seed = 1; seed <= (plan.plan().hasTwoSites() ? SITE_SEEDS : 1); seed++) {
                trial.run(
                        TrialSettings.defaults(Calibration.shipped()).of(plan),
                        plan.plan(),
                        seed,
                        History.Precision.MOMENTS);
            }
        }

        assertThat(unprotected).isEmpty();
        assertThat(protectedEpochs).hasSizeGreaterThanOrEqualTo(primaries);
    }

    private void watch(World world) {
        delay(world, true);
        world.history.listen(new History.Listener() {
            private Epoch relied = Epoch.NONE;

            @Override
            public void on(long atNanos, TraceEvent traceEvent) {
                if (traceEvent instanceof TraceEvent.StandbysRecorded(var record, var _)) {
                    relied = record.inForce().contains(StandbySet.NONE) ? Epoch.NONE : record.epoch();
                } else if (traceEvent instanceof TraceEvent.WriteAcknowledged write
                        && !relied.equals(Epoch.NONE)
                        && world.etcd.holder().equals(Optional.of(write.by().value()))) {
                    if (world.node(write.by()).postgres().commitsWait()) {
                        protectedEpochs.add(world.spec.name() + " " + relied);
                    } else {
                        unprotected.add(write.by() + " in epoch " + relied);
                    }
                }
            }
        });
    }

    private static void delay(World world, boolean late) {
        world.all().forEach(node -> node.postgres().delayCheckpointer(late));
        world.time.after(late ? LATE : IN_TIME, () -> delay(world, !late));
    }
}
