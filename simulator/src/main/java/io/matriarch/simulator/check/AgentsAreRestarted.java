package io.matriarch.simulator.check;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.AgentEnded;
import io.matriarch.simulator.history.TraceEvent.AgentStarted;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.OrchestratorEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.HostReachability;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * An orchestrator that was connected to an agent restarts it promptly after it exits, if the host is reachable;
 * otherwise a primary would lose its lease. Earlier connection failures must not delay that.
 */
final class AgentsAreRestarted implements Checker {

    /** To notice, to wait a moment, to log in and to start it. */
    private static final long SOON_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long IN_TOUCH_NANOS = Duration.ofSeconds(1).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Map<InstanceId, Long> heard = new TreeMap<>();
    private final Map<InstanceId, Long> missing = new TreeMap<>();

    AgentsAreRestarted(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (!missing.isEmpty()) {
            missing.entrySet().removeIf(entry -> isOverdue(atNanos, entry.getKey(), entry.getValue()));
        }
        if (traceEvent instanceof Heard(var _, var report)) {
            heard.put(report.instance(), atNanos);
        } else if (traceEvent instanceof AgentStarted(var instance)) {
            missing.remove(instance);
        } else if (traceEvent instanceof OrchestratorEnded) {
            missing.clear();
            heard.clear();
        } else if (traceEvent instanceof AgentEnded(var instance, var _)) {
            var last = heard.remove(instance);
            if (last != null && atNanos - last < IN_TOUCH_NANOS) {
                missing.put(instance, atNanos);
            }
        }
    }

    private boolean isOverdue(long atNanos, InstanceId instance, long sinceNanos) {
        if (!observed.isSupervised(instance)) {
            return true;
        }
        if (atNanos - sinceNanos <= SOON_NANOS) {
            return false;
        }
        if (observed.faults().active(atNanos, atNanos - sinceNanos + IN_TOUCH_NANOS).stream()
                .allMatch(injected -> !(injected.fault() instanceof Fault.AgentBroken && injected.hits(instance))
                        && HostReachability.leavesReachable(instance, injected))) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the agent of %s exited and was not restarted for %d s"
                            .formatted(instance, SOON_NANOS / 1_000_000_000));
        }
        return true;
    }
}
