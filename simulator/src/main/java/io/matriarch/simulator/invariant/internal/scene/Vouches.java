package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AppealTold;
import io.matriarch.simulator.history.Happening.CanaryAcknowledged;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * For whom others vouch: in quorum mode standbys, whose canary they have acknowledged, and in mode async all other members, when they
 * have promised to take no leader key; and how long authority lasts by that.
 */
public final class Vouches {

    private record Vouch(Epoch epoch, long sentNanos) {}

    private final Scene scene;
    private final long ttlNanos;
    private final Map<InstanceId, Vouch> last = new HashMap<>();
    private final Map<InstanceId, Vouch> ended = new HashMap<>();
    private final Map<InstanceId, Long> withdrawnNanos = new HashMap<>();
    private final Promises promises;
    private final Waivers waivers;

    public Vouches(Scene scene, Duration ttl) {
        this.scene = scene;
        this.ttlNanos = ttl.toNanos();
        this.promises = new Promises(scene);
        this.waivers = new Waivers(scene);
    }

    public Waivers waivers() {
        return waivers;
    }

    public void on(long atNanos, Happening happening) {
        waivers.on(happening);
        if (happening instanceof CanaryAcknowledged(var instance, var epoch, var sentNanos)) {
            vouched(instance, epoch, sentNanos);
        } else if (happening instanceof AppealTold(var by, var appeal)) {
            if (appeal.withdrawn()) {
                if (standFor(appeal.leader(), atNanos)) {
                    withdrawnNanos.put(appeal.leader(), atNanos);
                }
                last.remove(appeal.leader());
            } else {
                promises.told(atNanos, by, appeal).ifPresent(asked -> vouched(appeal.leader(), appeal.epoch(), asked));
            }
        }
    }

    private void vouched(InstanceId instance, Epoch epoch, long sentNanos) {
        var before = last.get(instance);
        if (before == null || before.sentNanos() < sentNanos) {
            last.put(instance, new Vouch(epoch, sentNanos));
        }
    }

    /** Whether authority by its last canary, counted from when that was sent, has not run out, and no later epoch was taken; or it rightly has no deadline. */
    public boolean standFor(InstanceId instance, long atNanos) {
        if (waivers.isWaived(instance) && waivers.needsNoDeadline(instance)) {
            return true;
        }
        var vouch = last.get(instance);
        return vouch != null
                && atNanos - vouch.sentNanos() <= ttlNanos
                && !vouch.epoch().isBefore(scene.keyEpoch());
    }

    /** Whether authority by that was given up only after {@code sentNanos}: what was committed until then may be told later. */
    public boolean stoodAfter(InstanceId instance, long sentNanos) {
        var withdrawn = withdrawnNanos.get(instance);
        return withdrawn != null && sentNanos <= withdrawn;
    }

    /** Whether authority by its last canary has run out; told once. */
    public boolean haveEnded(InstanceId instance, long atNanos) {
        var vouch = last.get(instance);
        return vouch != null && atNanos - vouch.sentNanos() > ttlNanos && !vouch.equals(ended.put(instance, vouch));
    }

    /** Who leads: the holder of the key, or while nobody holds it the one that standbys vouch for. */
    public Optional<InstanceId> leader(long atNanos) {
        return scene.holder()
                .or(() -> scene.writable().stream()
                        .filter(instance -> standFor(instance, atNanos))
                        .findFirst());
    }
}
