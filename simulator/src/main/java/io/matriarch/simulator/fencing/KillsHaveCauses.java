package io.matriarch.simulator.fencing;

import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.KillOrdered;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;

/**
 * Unless a fault has hit more than the orchestrators, no writable server is killed. Commands shut it down cleanly, so
 * it needs no recovery and its standbys get all WAL.
 */
public final class KillsHaveCauses implements Checker {

    private final ObservedState observed;
    private final Findings findings;

    public KillsHaveCauses(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof KillOrdered(var instance, var by)
                && observed.isWritable(instance)
                && observed.faults().all().stream().noneMatch(KillsHaveCauses::mayHurtServers)) {
            findings.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "PostgreSQL on %s was killed by %s while it accepted writes, although there was no fault"
                            .formatted(instance, by));
        }
    }

    private static boolean mayHurtServers(InjectedFault injected) {
        return switch (injected.fault().kind().area()) {
            case POSTGRES, NODE, NETWORK, ETCD, UPSTREAM -> true;
            case ORCHESTRATOR, OPERATOR -> false;
        };
    }
}
