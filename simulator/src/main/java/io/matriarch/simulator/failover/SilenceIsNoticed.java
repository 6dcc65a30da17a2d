package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.OrchestratorStarted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;

/**
 * A primary that stops reporting is suspected, whatever became of earlier silences, since only a suspicion leads to a
 * failover. One missed report is too short a silence for that.
 */
public final class SilenceIsNoticed implements Checker {

    /** Longer than the most that a primary is given after its orchestrator has had no reports at all. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(25).toNanos();

    private final ObservedState observed;
    private final Findings findings;

    /** {@link ObservedState#NEVER} before anything was heard. */
    private long quietSinceNanos = ObservedState.NEVER;

    public SilenceIsNoticed(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted && persisted.event() instanceof LeaderSuspected suspected) {
            judgeHaste(atNanos, suspected);
        }
        if (traceEvent instanceof Heard(var _, var report)) {
            if (isLeader(report.instance())) {
                quietSinceNanos = atNanos;
            }
        } else if (traceEvent instanceof OrchestratorStarted) {
            quietSinceNanos = ObservedState.NEVER;
        } else if (traceEvent instanceof EventPersisted && quietSinceNanos != ObservedState.NEVER) {
            quietSinceNanos = atNanos;
        }
        if (atNanos - quietSinceNanos > NOTICED_NANOS) {
            observed.journal().ifPresent(state -> judge(atNanos, state));
            quietSinceNanos = atNanos;
        }
    }

    private void judgeHaste(long atNanos, LeaderSuspected suspected) {
        var settings = observed.journal().orElseThrow().settings();
        var timeout = ExpectedTimings.of(new Bounds(settings.rto(), settings.rpoBytes()))
                .silence();
        for (var fact : suspected.evidence()) {
            if (fact instanceof Evidence.AgentUnreachable(var leader, var silence, var _)
                    && silence.compareTo(timeout) < 0) {
                findings.violated(
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        atNanos,
                        "%s is suspected after only %d ms without a report".formatted(leader, silence.toMillis()));
            }
        }
    }

    private boolean isLeader(InstanceId instance) {
        return observed.journal().filter(state -> state.isLedBy(instance)).isPresent();
    }

    private void judge(long atNanos, ClusterState state) {
        if (state.lifecycle() == Lifecycle.MANAGED
                && !observed.isFailoverSuspended()
                && state.change().isEmpty()
                && state.suspicion().isEmpty()
                && observed.faults().active(atNanos, NOTICED_NANOS).stream()
                        .noneMatch(injected -> injected.fault().kind().area() == FaultArea.ORCHESTRATOR)) {
            state.leader()
                    .map(Leadership::instance)
                    .ifPresent(leader -> findings.violated(
                            Invariant.NO_OPERATION_STUCK,
                            atNanos,
                            "%s has not reported for %d s, but is not suspected"
                                    .formatted(leader, NOTICED_NANOS / 1_000_000_000)));
        }
    }
}
