package io.matriarch.simulator.check;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * No exception terminates an agent or the cluster's actor, since their restart would hide the bug. Only a journal
 * failure stops the actor by design. Also, an agent never runs two conflicting tasks on its server: only the
 * synchronous set may change during work on the catalog or the configuration.
 */
final class NoCrashes implements Checker {

    private static final String AGENT = "broken: ";
    private static final String ACTOR = "its actor failed: ";
    private static final String BY_THE_JOURNAL = "JournalFailureException";

    private final Findings findings;
    private final Map<InstanceId, List<ServerWork>> underWay = new HashMap<>();

    NoCrashes(Findings findings) {
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.WorkBegun(var instance, var work, var _) && !work.runsInBackground()) {
            var running = underWay.computeIfAbsent(instance, _ -> new ArrayList<>());
            running.stream()
                    .filter(other -> !mayStartDuring(work, other))
                    .forEach(other -> violated(
                            atNanos,
                            "%s starts on %s while %s is running".formatted(name(work), instance, name(other))));
            running.add(work);
        } else if (traceEvent instanceof TraceEvent.WorkEnded(var instance, var work, var _)) {
            underWay.getOrDefault(instance, new ArrayList<>()).remove(work);
        } else if (traceEvent instanceof TraceEvent.AgentEnded(var instance, var why)) {
            // The next agent waits for work that this one left running.
            underWay.remove(instance);
            if (why.startsWith(AGENT)) {
                violated(atNanos, "the agent of %s: %s".formatted(instance, why));
            }
        } else if (traceEvent instanceof TraceEvent.OrchestratorEnded(var orchestrator, var why)
                && why.startsWith(ACTOR)
                && !why.contains(BY_THE_JOURNAL)) {
            violated(atNanos, "%s: %s".formatted(orchestrator, why));
        }
    }

    private static boolean mayStartDuring(ServerWork work, ServerWork other) {
        return work instanceof ServerWork.Count
                && (other instanceof ServerWork.Converge || other instanceof ServerWork.Reconfigure);
    }

    private static String name(ServerWork work) {
        return work.getClass().getSimpleName();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NOTHING_BREAKS, atNanos, what);
    }
}
