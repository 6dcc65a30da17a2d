package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Clients of a frozen server hang, so outside a pause it is thawed or killed within {@code pg_rto}. A later epoch kills it at once. */
public final class FreezesEnd implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final Duration rto;
    private final Map<InstanceId, Long> frozenSince = new TreeMap<>();
    private final Set<InstanceId> killed = new TreeSet<>();

    public FreezesEnd(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        this.rto = rto;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.CeasedToBeWritable(var instance, var why)
                && why.equals(TraceEvent.CeasedToBeWritable.FROZEN)) {
            frozenSince.put(instance, atNanos);
        } else if (traceEvent instanceof TraceEvent.BecameWritable became) {
            ended(atNanos, became.instance());
        } else if (traceEvent instanceof TraceEvent.ServerEnded(var instance, var _)) {
            ended(atNanos, instance);
        } else if (traceEvent instanceof TraceEvent.KillOrdered(var instance, var _)) {
            killed.add(instance);
        } else if (traceEvent instanceof TraceEvent.PledgeSaved(var instance, var persisted)
                && frozenSince.containsKey(instance)
                && !killed.contains(instance)
                && observed.persistedEpoch(instance).isBefore(persisted.accepted())) {
            findings.violated(
                    Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                    atNanos,
                    "%s stays frozen although its agent has accepted epoch %s"
                            .formatted(instance, persisted.accepted()));
        }
    }

    private void ended(long atNanos, InstanceId instance) {
        killed.remove(instance);
        var since = frozenSince.remove(instance);
        if (since != null
                && atNanos - since > rto.toNanos()
                && observed.faults().all().stream().noneMatch(FreezesEnd::prolongs)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK, atNanos, "%s was frozen for longer than pg_rto".formatted(instance));
        }
    }

    /** An operator's command may pause the cluster, and the other faults stop the watchdog or its clock. */
    private static boolean prolongs(InjectedFault injected) {
        var fault = injected.fault();
        return fault instanceof Fault.Pause
                || fault instanceof Fault.Command
                || fault instanceof Fault.DeadmanKilled
                || fault instanceof Fault.MachineStalled
                || fault instanceof Fault.ClockRate;
    }
}
