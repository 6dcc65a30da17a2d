package io.matriarch.simulator.check;

import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.OrchestratorEnded;
import io.matriarch.simulator.history.TraceEvent.OrchestratorStarted;
import io.matriarch.simulator.history.TraceEvent.Told;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A newly started orchestrator soon contacts an agent, if any is reachable. */
final class OrchestratorsReconnect implements Checker {

    /** To recover, to log in somewhere and to greet, several times over. */
    private static final long SOON_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long UNTOUCHED_NANOS = Duration.ofSeconds(15).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Map<String, Long> silentSince = new TreeMap<>();

    OrchestratorsReconnect(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (!silentSince.isEmpty()) {
            silentSince.entrySet().removeIf(entry -> isOverdue(atNanos, entry.getKey(), entry.getValue()));
        }
        if (traceEvent instanceof OrchestratorStarted(var orchestrator)) {
            if (observed.isBuilt()
                    && observed.journal().flatMap(ClusterState::handover).isEmpty()) {
                silentSince.put(orchestrator, atNanos);
            }
        } else if (traceEvent instanceof OrchestratorEnded(var orchestrator, var _)) {
            silentSince.remove(orchestrator);
        } else if (traceEvent instanceof Told told) {
            silentSince.remove(told.orchestrator());
        } else if (traceEvent instanceof Heard heard) {
            silentSince.remove(heard.orchestrator());
        }
    }

    private boolean isOverdue(long atNanos, String orchestrator, long since) {
        if (atNanos - since <= SOON_NANOS) {
            return false;
        }
        if (isAnyInReach(atNanos)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s has not contacted any agent in the %d s since it started"
                            .formatted(orchestrator, SOON_NANOS / 1_000_000_000));
        }
        return true;
    }

    private boolean isAnyInReach(long atNanos) {
        var felt = observed.faults().active(atNanos, UNTOUCHED_NANOS);
        return felt.stream().noneMatch(OrchestratorsReconnect::isEverywhere)
                && observed.journal().map(ClusterState::instances).stream()
                        .flatMap(all -> all.keySet().stream())
                        .filter(observed::isSupervised)
                        .anyMatch(id -> felt.stream().noneMatch(injected -> injected.hits(id)));
    }

    private static boolean isEverywhere(InjectedFault injected) {
        return injected.fault() instanceof Fault.NetworkLossy
                || injected.fault() instanceof Fault.NetworkSlow
                || injected.fault() instanceof Fault.JournalDown
                || injected.fault() instanceof Fault.JournalSlow
                || injected.fault() instanceof Fault.JournalAmbiguous
                || injected.fault() instanceof Fault.TwoOrchestrators;
    }
}
