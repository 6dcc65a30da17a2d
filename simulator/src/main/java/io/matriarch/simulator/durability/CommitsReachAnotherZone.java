package io.matriarch.simulator.durability;

import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeclaredZones;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;

/**
 * With {@code pg_cross_zone_sync: require}, every acknowledged write is on a disk outside the zone of its primary, once that primary has
 * synchronous standbys. Judged by what the disks hold, so no zone has to be lost to show a violation.
 */
public final class CommitsReachAnotherZone implements Checker {

    private final ObservedState observed;
    private final Disks disks;
    private final Rpo rpo;
    private final Findings findings;
    private boolean required;
    private boolean synchronous;

    public CommitsReachAnotherZone(ObservedState observed, Disks disks, Rpo rpo, Findings findings) {
        this.observed = observed;
        this.disks = disks;
        this.rpo = rpo;
        this.findings = findings;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.WriteAcknowledged write) {
            if (required && synchronous && rpo.isAlwaysQuorum()) {
                judge(atNanos, write);
            }
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded(var record, var _)) {
            synchronous = !record.inForce().contains(StandbySet.NONE);
        } else if (traceEvent instanceof TraceEvent.EventPersisted persisted
                && persisted.event() instanceof ClusterRegistered registered) {
            required = DeclaredZones.sync(registered.settings()).equals("require");
        }
    }

    private void judge(long atNanos, TraceEvent.WriteAcknowledged write) {
        var state = observed.journal().orElseThrow();
        if (state.instances().keySet().stream()
                .filter(id -> !DeclaredZones.isInPrimaryZone(state, write.by(), id))
                .allMatch(id -> disks.share(id, write.by(), write.timeline(), write.end()) == Disks.Share.LESS)) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "write %d, ending at %s, is acknowledged by %s, but no standby in another zone has it"
                            .formatted(write.write(), write.end(), write.by()));
        }
    }
}
