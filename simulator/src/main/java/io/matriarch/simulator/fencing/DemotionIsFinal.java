package io.matriarch.simulator.fencing;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.KillOrdered;
import io.matriarch.simulator.history.TraceEvent.PledgeSaved;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * A1: a write deadline holds only for the last persisted epoch. A server that is about to accept writes is killed when
 * its agent persists an epoch with another primary, even if it still holds the leader key, because the successor would
 * lack those writes.
 */
public final class DemotionIsFinal implements Checker {

    private static final long A_MOMENT_NANOS = Duration.ofSeconds(1).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> demoted = new HashSet<>();

    /**
     * Instances with a kill ordered or a promotion running. A promotion cannot be cancelled, and may finish before the
     * kill.
     */
    private final Set<InstanceId> irrevocable = new HashSet<>();

    public DemotionIsFinal(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof PledgeSaved(var instance, var persisted)) {
            if (persisted
                    .assignment()
                    .filter(goal -> !(goal instanceof Assignment.Lead))
                    .isPresent()) {
                demoted.add(instance);
            } else {
                demoted.remove(instance);
            }
        } else if (traceEvent instanceof KillOrdered(var instance, var _)) {
            irrevocable.add(instance);
        } else if (traceEvent instanceof WorkBegun(var instance, var work, var _)) {
            onWork(instance, work);
        } else if (traceEvent instanceof BecameWritable became) {
            onWritable(atNanos, became.instance());
        }
    }

    private void onWork(InstanceId instance, ServerWork work) {
        if (work instanceof ServerWork.Promote) {
            irrevocable.add(instance);
        } else if (work.enablesWrites()) {
            irrevocable.remove(instance);
        }
    }

    /**
     * A hung server finishes its work before it handles the kill, and an agent sees a manual promotion only at its next
     * check.
     */
    private boolean isPastItsAgent(long atNanos, InstanceId instance) {
        return observed.faults().active(atNanos, A_MOMENT_NANOS).stream()
                .anyMatch(injected -> injected.hits(instance)
                        && (injected.fault() instanceof Fault.PostmasterHung
                                || injected.fault() instanceof Fault.PromotedByHand));
    }

    private void onWritable(long atNanos, InstanceId instance) {
        if (demoted.contains(instance)
                && !irrevocable.contains(instance)
                && observed.agentSinceNanos(instance).isPresent()
                && !isPastItsAgent(atNanos, instance)) {
            findings.violated(
                    Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                    atNanos,
                    "%s becomes writable although its agent has persisted an epoch with another leader"
                            .formatted(instance));
        }
    }
}
