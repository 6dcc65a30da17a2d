package io.matriarch.simulator.invariant;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverDeferred;
import io.matriarch.protocol.event.FailoverRefused;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.LeaderRestartOrdered;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.JournalRead;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;

/** While a leader is suspected for long and nobody replaces it, whoever reads the journal learns there what is waited for. */
final class InactionIsExplained implements Checker {

    /** What lasts for some seconds is news. */
    private static final long SAID_NANOS = Duration.ofSeconds(7).toNanos();

    /** An orchestrator that begins after another hears everybody first, and finds out what it may write. */
    private static final long RECOVERED_NANOS = Duration.ofSeconds(20).toNanos();

    /** At the most a leader that an operator has had restarted is waited for so long. */
    private static final long RESTARTED_NANOS = Duration.ofSeconds(15).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;

    /** Since when a reason is owed; {@link Scene#NEVER} when none is. */
    private long owedSinceNanos = Scene.NEVER;

    InactionIsExplained(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (owedSinceNanos != Scene.NEVER && atNanos - owedSinceNanos > SAID_NANOS) {
            judge(atNanos);
            owedSinceNanos = Scene.NEVER;
        }
        if (happening instanceof EventPersisted persisted) {
            onEvent(atNanos, persisted.event());
        } else if (owedSinceNanos != Scene.NEVER && happening instanceof JournalRead) {
            owedSinceNanos = atNanos;
        }
    }

    private void onEvent(long atNanos, ClusterEvent event) {
        var after = scene.journal().map(state -> state.evolve(event));
        if (event instanceof LeaderSuspected suspected) {
            owedSinceNanos = isBeingRestarted(suspected.leader()) ? atNanos + RESTARTED_NANOS : atNanos;
        } else if (event instanceof FailoverDeferred
                || event instanceof FailoverRefused
                || event instanceof LeaderRestartOrdered
                || isWorkOnTheLeader(event)
                || after.filter(state ->
                                state.suspicion().isPresent() && state.change().isEmpty())
                        .isEmpty()) {
            owedSinceNanos = Scene.NEVER;
        }
    }

    /** An operator wanted that, and it has been in the journal since it began. */
    private boolean isBeingRestarted(InstanceId leader) {
        return scene.journal()
                .flatMap(state -> state.instance(leader))
                .flatMap(InstanceState::task)
                .filter(task -> task.kind() == TaskKind.RESTART)
                .isPresent();
    }

    /** An operator's: the journal says what is done with it. */
    private boolean isWorkOnTheLeader(ClusterEvent event) {
        return event instanceof InstanceTaskStarted started
                && scene.journal()
                        .flatMap(ClusterState::leader)
                        .filter(leader -> leader.instance().equals(started.instance()))
                        .isPresent();
    }

    private void judge(long atNanos) {
        if (scene.troubles().felt(atNanos, RECOVERED_NANOS).stream()
                .noneMatch(trouble -> trouble.fault().kind().area() == FaultArea.ORCHESTRATOR)) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the leader has been suspected for %d s without a failover, and the journal records no reason"
                            .formatted(SAID_NANOS / 1_000_000_000));
        }
    }
}
