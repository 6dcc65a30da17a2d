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
 * Tracks extensions of write deadlines: by acknowledged heartbeat writes in quorum mode, and by the failsafe
 * acknowledgements of all other members in async mode.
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

    /**
     * Whether its last extension, counted from when it was requested, is valid and no later epoch was acquired; or it
     * rightly has no deadline.
     */
    public boolean standFor(InstanceId instance, long atNanos) {
        if (waivers.isWaived(instance) && waivers.needsNoDeadline(instance)) {
            return true;
        }
        var vouch = last.get(instance);
        return vouch != null
                && atNanos - vouch.sentNanos() <= ttlNanos
                && !vouch.epoch().isBefore(scene.keyEpoch());
    }

    /**
     * Whether the failsafe request was withdrawn only after {@code sentNanos}. A commit before that may be acknowledged
     * later.
     */
    public boolean stoodAfter(InstanceId instance, long sentNanos) {
        var withdrawn = withdrawnNanos.get(instance);
        return withdrawn != null && sentNanos <= withdrawn;
    }

    /** Whether its last extension has expired; true only once for each. */
    public boolean haveEnded(InstanceId instance, long atNanos) {
        var vouch = last.get(instance);
        return vouch != null && atNanos - vouch.sentNanos() > ttlNanos && !vouch.equals(ended.put(instance, vouch));
    }

    /** The holder of the leader key, or without one the writable instance whose deadline is extended. */
    public Optional<InstanceId> leader(long atNanos) {
        return scene.holder()
                .or(() -> scene.writable().stream()
                        .filter(instance -> standFor(instance, atNanos))
                        .findFirst());
    }
}
