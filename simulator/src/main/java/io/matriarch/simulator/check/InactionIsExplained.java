package io.matriarch.simulator.check;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.JournalRead;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;

/** If a primary is suspected for long without a failover, the journal records the reason. */
final class InactionIsExplained implements Checker {

    /** A wait of a few seconds has to be recorded. */
    private static final long SAID_NANOS = Duration.ofSeconds(7).toNanos();

    /** An orchestrator that takes over first collects reports and checks that it may write. */
    private static final long RECOVERED_NANOS = Duration.ofSeconds(20).toNanos();

    /** The longest wait for a primary that an operator has restarted. */
    private static final long RESTARTED_NANOS = Duration.ofSeconds(15).toNanos();

    private final ObservedState observed;
    private final Findings findings;

    /** Since when a reason is due; {@link ObservedState#NEVER} if none is. */
    private long owedSinceNanos = ObservedState.NEVER;

    InactionIsExplained(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (owedSinceNanos != ObservedState.NEVER && atNanos - owedSinceNanos > SAID_NANOS) {
            judge(atNanos);
            owedSinceNanos = ObservedState.NEVER;
        }
        if (traceEvent instanceof EventPersisted persisted) {
            onEvent(atNanos, persisted.event());
        } else if (owedSinceNanos != ObservedState.NEVER && traceEvent instanceof JournalRead) {
            owedSinceNanos = atNanos;
        }
    }

    private void onEvent(long atNanos, ClusterEvent event) {
        var after = observed.journal().map(state -> state.evolve(event));
        if (event instanceof LeaderSuspected suspected) {
            owedSinceNanos = isBeingRestarted(suspected.leader()) ? atNanos + RESTARTED_NANOS : atNanos;
        } else if (event instanceof FailoverDeferred
                || event instanceof FailoverRefused
                || event instanceof LeaderRestartOrdered
                || isWorkOnTheLeader(event)
                || after.filter(state ->
                                state.suspicion().isPresent() && state.change().isEmpty())
                        .isEmpty()) {
            owedSinceNanos = ObservedState.NEVER;
        }
    }

    /** The journal already shows an operator's restart as a task. */
    private boolean isBeingRestarted(InstanceId leader) {
        return observed.journal()
                .flatMap(state -> state.instance(leader))
                .flatMap(InstanceState::task)
                .filter(task -> task.kind() == TaskKind.RESTART)
                .isPresent();
    }

    /** An operator's task on the primary is a recorded reason. */
    private boolean isWorkOnTheLeader(ClusterEvent event) {
        return event instanceof InstanceTaskStarted started
                && observed.journal()
                        .flatMap(ClusterState::leader)
                        .filter(leader -> leader.instance().equals(started.instance()))
                        .isPresent();
    }

    private void judge(long atNanos) {
        if (observed.faults().active(atNanos, RECOVERED_NANOS).stream()
                .noneMatch(injected -> injected.fault().kind().area() == FaultArea.ORCHESTRATOR)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the leader has been suspected for %d s without a failover, and the journal records no reason"
                            .formatted(SAID_NANOS / 1_000_000_000));
        }
    }
}
