package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.StandbyDetachments;

/** No server becomes writable while another is, under Matriarch or Patroni. One whose synchronous standbys were detached acknowledges nothing, and does not count. */
public record OnePrimaryAtATime(ObservedState observed, StandbyDetachments revocations, Findings findings)
        implements Checker {
    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.BecameWritable became && !revocations.isDetached(became.instance())) {
            observed.writable().stream()
                    .filter(other -> !other.equals(became.instance())
                            && !revocations.isDetached(other)
                            && (observed.isUnderAgent(other) || !isDetached(other)))
                    .forEach(other -> findings.violated(
                            Invariant.NO_WRITE_ON_AN_OLD_TIMELINE,
                            atNanos,
                            "%s becomes writable while %s is".formatted(became.instance(), other)));
        }
    }

    /** etcd has no synchronous set of a primary that no agent took over, so every other member has to have left it. */
    private boolean isDetached(InstanceId primary) {
        return observed.journal()
                .filter(state -> state.isQuorum()
                        && state.instances().keySet().stream()
                                .allMatch(id -> id.equals(primary)
                                        || observed.persistedEpoch(id).equals(state.epoch())))
                .isPresent();
    }
}
