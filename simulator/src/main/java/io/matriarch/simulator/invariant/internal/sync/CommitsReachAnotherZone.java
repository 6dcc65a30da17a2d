package io.matriarch.simulator.invariant.internal.sync;

import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.DeclaredZones;
import io.matriarch.simulator.invariant.internal.scene.Rpo;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;

/**
 * With {@code pg_cross_zone_sync: require}, every acknowledged write is on a disk outside the zone of its primary, once that primary has
 * synchronous standbys. Judged by what the disks hold, so no zone has to be lost to show a violation.
 */
public final class CommitsReachAnotherZone implements Checker {

    private final Scene scene;
    private final Disks disks;
    private final Rpo rpo;
    private final Verdicts verdicts;
    private boolean required;
    private boolean synchronous;

    public CommitsReachAnotherZone(Scene scene, Disks disks, Rpo rpo, Verdicts verdicts) {
        this.scene = scene;
        this.disks = disks;
        this.rpo = rpo;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.WriteAcknowledged write) {
            if (required && synchronous && rpo.isAlwaysQuorum()) {
                judge(atNanos, write);
            }
        } else if (happening instanceof Happening.StandbysRecorded(var record, var _)) {
            synchronous = !record.inForce().contains(StandbySet.NONE);
        } else if (happening instanceof Happening.EventPersisted persisted
                && persisted.event() instanceof ClusterRegistered registered) {
            required = DeclaredZones.sync(registered.settings()).equals("require");
        }
    }

    private void judge(long atNanos, Happening.WriteAcknowledged write) {
        var state = scene.journal().orElseThrow();
        if (state.instances().keySet().stream()
                .filter(id -> !DeclaredZones.isTooNear(state, write.by(), id))
                .allMatch(id -> disks.share(id, write.by(), write.timeline(), write.end()) == Disks.Share.LESS)) {
            verdicts.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "write %d, ending at %s, is acknowledged by %s, but no standby in another zone has it"
                            .formatted(write.write(), write.end(), write.by()));
        }
    }
}
