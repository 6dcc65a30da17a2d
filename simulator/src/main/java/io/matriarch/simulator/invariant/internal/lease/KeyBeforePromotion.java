package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.agent.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.WorkBegun;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import io.matriarch.simulator.invariant.internal.scene.Vouches;
import io.matriarch.simulator.invariant.internal.scene.Windows;

/**
 * A3: an agent starts or promotes a primary only while it holds the leader key for its persisted epoch. No timeline
 * begins under the key of an older epoch.
 */
public final class KeyBeforePromotion implements Checker {

    private final Scene scene;
    private final Windows windows;
    private final Vouches vouches;
    private final Verdicts verdicts;

    public KeyBeforePromotion(Scene scene, Windows windows, Vouches vouches, Verdicts verdicts) {
        this.scene = scene;
        this.windows = windows;
        this.vouches = vouches;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof WorkBegun(var instance, var work, var accepted)) {
            if (work.givesWrites() && !isGoingOn(atNanos, instance, work, accepted)) {
                judge(atNanos, instance, accepted, "starts " + work.getClass().getSimpleName());
            }
        } else if (happening instanceof BecameWritable became
                && scene.isUnderAgent(became.instance())
                && isNewTimeline(became)) {
            judge(atNanos, became.instance(), scene.keyEpoch(), "starts timeline " + became.timeline());
        }
    }

    /**
     * A restart needs no key if no other instance has acquired it since, and either standbys extend the write deadline
     * or the machine has only just resumed.
     */
    private boolean isGoingOn(long atNanos, InstanceId instance, ServerWork work, Epoch epoch) {
        return work instanceof ServerWork.StartPrimary
                && scene.holder().isEmpty()
                && scene.keyEpoch().equals(epoch)
                && (vouches.standFor(instance, atNanos) || windows.mayNotKnowThatItStoodStill(instance, atNanos));
    }

    private boolean isNewTimeline(BecameWritable became) {
        var before = scene.lineage().writing(became.instance());
        return before == null || !before.timeline().equals(became.timeline());
    }

    private void judge(long atNanos, InstanceId instance, Epoch epoch, String what) {
        if (scene.isHolder(instance) && scene.keyEpoch().equals(epoch)) {
            return;
        }
        var excuse = windows.lapseOfAStart(instance, atNanos);
        excuse.ifPresentOrElse(
                why -> verdicts.excused(Invariant.KEY_BEFORE_PROMOTION, why),
                () -> verdicts.violated(
                        Invariant.KEY_BEFORE_PROMOTION,
                        atNanos,
                        "%s %s in epoch %s; the leader key is held by %s for epoch %s"
                                .formatted(
                                        instance,
                                        what,
                                        epoch,
                                        scene.holder().map(InstanceId::value).orElse("no instance"),
                                        scene.keyEpoch())));
    }
}
