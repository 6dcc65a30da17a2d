package io.matriarch.simulator.invariant.internal.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.Heard;
import io.matriarch.simulator.history.Happening.OrchestratorStarted;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;

/**
 * A primary that stops reporting is suspected, whatever became of earlier silences, since only a suspicion leads to a
 * failover. One missed report is too short a silence for that.
 */
public final class SilenceIsNoticed implements Checker {

    /** Longer than the most that a primary is given after its orchestrator has had no reports at all. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(25).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;

    /** {@link Scene#NEVER} before anything was heard. */
    private long quietSinceNanos = Scene.NEVER;

    public SilenceIsNoticed(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof EventPersisted persisted && persisted.event() instanceof LeaderSuspected suspected) {
            judgeHaste(atNanos, suspected);
        }
        if (happening instanceof Heard(var _, var report)) {
            if (isLeader(report.instance())) {
                quietSinceNanos = atNanos;
            }
        } else if (happening instanceof OrchestratorStarted) {
            quietSinceNanos = Scene.NEVER;
        } else if (happening instanceof EventPersisted && quietSinceNanos != Scene.NEVER) {
            quietSinceNanos = atNanos;
        }
        if (atNanos - quietSinceNanos > NOTICED_NANOS) {
            scene.journal().ifPresent(state -> judge(atNanos, state));
            quietSinceNanos = atNanos;
        }
    }

    private void judgeHaste(long atNanos, LeaderSuspected suspected) {
        var settings = scene.journal().orElseThrow().settings();
        var patience = Terms.of(new Bounds(settings.rto(), settings.rpoBytes())).silence();
        for (var fact : suspected.evidence()) {
            if (fact instanceof Evidence.AgentUnreachable(var leader, var silence, var _)
                    && silence.compareTo(patience) < 0) {
                verdicts.violated(
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        atNanos,
                        "%s is suspected after only %d ms without a report".formatted(leader, silence.toMillis()));
            }
        }
    }

    private boolean isLeader(InstanceId instance) {
        return scene.journal().filter(state -> state.isLedBy(instance)).isPresent();
    }

    private void judge(long atNanos, ClusterState state) {
        if (state.lifecycle() == Lifecycle.MANAGED
                && !scene.isFailoverSuspended()
                && state.change().isEmpty()
                && state.suspicion().isEmpty()
                && scene.troubles().felt(atNanos, NOTICED_NANOS).stream()
                        .noneMatch(trouble -> trouble.fault().kind().area() == FaultArea.ORCHESTRATOR)) {
            state.leader()
                    .map(Leadership::instance)
                    .ifPresent(leader -> verdicts.violated(
                            Invariant.NO_OPERATION_STUCK,
                            atNanos,
                            "%s has not reported for %d s, but is not suspected"
                                    .formatted(leader, NOTICED_NANOS / 1_000_000_000)));
        }
    }
}
