package io.matriarch.simulator.fencing;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.CeasedToBeWritable;
import io.matriarch.simulator.history.TraceEvent.EpochRecorded;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.Set;
import java.util.TreeSet;

/**
 * In async mode a crashed primary records its epoch in etcd before it restarts. Only that invalidates a successor
 * chosen by its earlier end of WAL. Checked only when nothing but PostgreSQL has failed, since a primary that cannot
 * reach etcd restarts without it.
 */
public final class RestartsAreRecordedInEtcd implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> unrecorded = new TreeSet<>();

    public RestartsAreRecordedInEtcd(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof CeasedToBeWritable ceased) {
            unrecorded.add(ceased.instance());
        } else if (traceEvent instanceof EpochRecorded recorded) {
            unrecorded.removeIf(instance -> instance.value().equals(recorded.by()));
        } else if (traceEvent instanceof WorkBegun(var instance, ServerWork.StartPrimary _, var _)
                && unrecorded.contains(instance)
                && isAsked()) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s restarts as primary without first recording that in etcd".formatted(instance));
        }
    }

    private boolean isAsked() {
        return observed.journal().filter(state -> !state.isQuorum()).isPresent()
                && observed.faults().all().stream()
                        .map(InjectedFault::fault)
                        .allMatch(fault ->
                                fault instanceof Fault.PostmasterKilled || fault instanceof Fault.KilledUnderLoad);
    }
}
