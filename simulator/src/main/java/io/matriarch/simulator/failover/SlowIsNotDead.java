package io.matriarch.simulator.failover;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.sla.Disruptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * In a trial with stalls of up to five seconds and no failure, the primary stays the primary and no process is killed. Each such
 * failover is needless: it aborts open transactions and moves the same load to a colder server.
 */
public final class SlowIsNotDead implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private boolean enabled;
    private @Nullable InstanceId primary;
    private int leaderChanges;
    private int killedProcesses;
    private int journalEvents;

    public SlowIsNotDead(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    /** The trial has no failure. */
    public void enable() {
        enabled = true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (!enabled) {
            return;
        }
        if (traceEvent instanceof TraceEvent.BecameWritable became) {
            onWritable(atNanos, became.instance());
        } else if (observed.isBuilt()) {
            count(atNanos, traceEvent);
        }
    }

    private void onWritable(long atNanos, InstanceId instance) {
        if (observed.isBuilt() && primary != null && !primary.equals(instance)) {
            leaderChanges++;
            violated(atNanos, "%s replaced %s as primary".formatted(instance, primary));
        }
        primary = instance;
    }

    private void count(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.EventPersisted) {
            journalEvents++;
        } else if (traceEvent instanceof TraceEvent.ServerEnded(var instance, var why)) {
            killed(atNanos, "PostgreSQL of %s was terminated (%s)".formatted(instance, why));
        } else if (traceEvent instanceof TraceEvent.AgentEnded(var instance, var why)) {
            killed(atNanos, "the agent of %s was terminated (%s)".formatted(instance, why));
        } else if (traceEvent instanceof TraceEvent.DeadmanKilled(var instance)) {
            killed(atNanos, "the watchdog process of %s was killed".formatted(instance));
        }
    }

    private void killed(long atNanos, String what) {
        killedProcesses++;
        violated(atNanos, what);
    }

    private void violated(long atNanos, String what) {
        findings.violated(
                Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                atNanos,
                "needless failover: %s, and no stall exceeded 5 s".formatted(what));
    }

    /** Empty unless it was enabled. */
    public Optional<Disruptions> disruptions() {
        return enabled ? Optional.of(new Disruptions(leaderChanges, killedProcesses, journalEvents)) : Optional.empty();
    }
}
