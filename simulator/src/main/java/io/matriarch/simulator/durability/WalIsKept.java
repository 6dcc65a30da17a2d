package io.matriarch.simulator.durability;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CeasedToBeWritable;
import io.matriarch.simulator.history.TraceEvent.WalKept;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Soon after a server becomes writable, it retains WAL for every other member, including absent ones, which might
 * otherwise need a clone.
 */
public final class WalIsKept implements Checker {

    private static final long SOON_NANOS = Duration.ofSeconds(5).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private @Nullable InstanceId primary;
    private long judgedNanos;

    /** It had its slots when it was frozen, and a thaw changes none. */
    private @Nullable InstanceId frozen;

    public WalIsKept(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (primary != null && atNanos >= judgedNanos) {
            judge(atNanos, primary);
        }
        if (traceEvent instanceof BecameWritable became) {
            primary = became.instance().equals(frozen) ? null : became.instance();
            frozen = null;
            judgedNanos = atNanos + SOON_NANOS;
        } else if (traceEvent instanceof TraceEvent.ServerEnded(var instance, var _) && instance.equals(frozen)) {
            frozen = null;
        } else if (traceEvent instanceof CeasedToBeWritable(var instance, var why)
                && primary == null
                && why.equals(CeasedToBeWritable.FROZEN)) {
            frozen = instance;
        } else if (traceEvent instanceof CeasedToBeWritable(var instance, var _) && instance.equals(primary)) {
            primary = null;
        } else if (traceEvent instanceof WalKept(var instance, var slots)
                && instance.equals(primary)
                && isForAllOthers(slots, instance)) {
            primary = null;
        }
    }

    /** A cascading standby has its slot on its own upstream. */
    private boolean isForAllOthers(List<String> slots, InstanceId leader) {
        return observed.journal().stream()
                .flatMap(state -> state.instances().values().stream())
                .allMatch(instance -> instance.id().equals(leader)
                        || slots.contains(instance.id().slotName())
                        || instance.spec().patroni().replicatefrom().isPresent());
    }

    /** The time limit starts again after a fault on its host, or while its agent is missing. */
    private void judge(long atNanos, InstanceId leader) {
        if (observed.agentSinceNanos(leader)
                        .filter(since -> atNanos - since >= SOON_NANOS)
                        .isEmpty()
                || observed.journal().flatMap(ClusterState::handsOff).orElse(false)
                || observed.faults().active(atNanos, SOON_NANOS).stream().anyMatch(injected -> injected.hits(leader))) {
            judgedNanos = atNanos + SOON_NANOS;
        } else {
            findings.violated(
                    Invariant.CONVERGES_AFTER_HEALING,
                    atNanos,
                    "%s has accepted writes for %d s without retaining WAL for every other member"
                            .formatted(leader, SOON_NANOS / 1_000_000_000));
            primary = null;
        }
    }
}
