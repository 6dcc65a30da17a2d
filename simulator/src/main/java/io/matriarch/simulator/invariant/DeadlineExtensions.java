package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.AppealTold;
import io.matriarch.simulator.history.TraceEvent.CanaryAcknowledged;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks extensions of write deadlines: by acknowledged heartbeat writes in quorum mode, and by the failsafe
 * acknowledgements of all other members in async mode.
 */
public final class DeadlineExtensions {

    private record Grant(Epoch epoch, long sentNanos) {}

    private final ObservedState observed;
    private final long ttlNanos;
    private final Map<InstanceId, Grant> last = new HashMap<>();
    private final Map<InstanceId, Grant> ended = new HashMap<>();
    private final Map<InstanceId, Long> withdrawnNanos = new HashMap<>();
    private final FailsafeAcknowledgements promises;
    private final DeadlineWaivers waivers;

    public DeadlineExtensions(ObservedState observed, Duration ttl) {
        this.observed = observed;
        this.ttlNanos = ttl.toNanos();
        this.promises = new FailsafeAcknowledgements(observed);
        this.waivers = new DeadlineWaivers(observed);
    }

    public DeadlineWaivers waivers() {
        return waivers;
    }

    public void on(long atNanos, TraceEvent traceEvent) {
        waivers.on(traceEvent);
        if (traceEvent instanceof CanaryAcknowledged(var instance, var epoch, var sentNanos)) {
            extend(instance, epoch, sentNanos);
        } else if (traceEvent instanceof AppealTold(var by, var request)) {
            if (request.withdrawn()) {
                if (isExtended(request.leader(), atNanos)) {
                    withdrawnNanos.put(request.leader(), atNanos);
                }
                last.remove(request.leader());
            } else {
                promises.told(atNanos, by, request)
                        .ifPresent(asked -> extend(request.leader(), request.epoch(), asked));
            }
        }
    }

    private void extend(InstanceId instance, Epoch epoch, long sentNanos) {
        var before = last.get(instance);
        if (before == null || before.sentNanos() < sentNanos) {
            last.put(instance, new Grant(epoch, sentNanos));
        }
    }

    /**
     * Whether its last extension, counted from when it was requested, is valid and no later epoch was acquired; or it
     * rightly has no deadline.
     */
    public boolean isExtended(InstanceId instance, long atNanos) {
        if (waivers.isWaived(instance) && waivers.needsNoDeadline(instance)) {
            return true;
        }
        var extension = last.get(instance);
        return extension != null
                && atNanos - extension.sentNanos() <= ttlNanos
                && !extension.epoch().isBefore(observed.keyEpoch());
    }

    /**
     * Whether the failsafe request was withdrawn only after {@code sentNanos}. A commit before that may be acknowledged
     * later.
     */
    public boolean wasExtendedAfter(InstanceId instance, long sentNanos) {
        var withdrawn = withdrawnNanos.get(instance);
        return withdrawn != null && sentNanos <= withdrawn;
    }

    /** Whether its last extension has expired; true only once for each. */
    public boolean hasJustExpired(InstanceId instance, long atNanos) {
        var extension = last.get(instance);
        return extension != null
                && atNanos - extension.sentNanos() > ttlNanos
                && !extension.equals(ended.put(instance, extension));
    }

    /** The holder of the leader key, or without one the writable instance whose deadline is extended. */
    public Optional<InstanceId> leader(long atNanos) {
        return observed.holder()
                .or(() -> observed.writable().stream()
                        .filter(instance -> isExtended(instance, atNanos))
                        .findFirst());
    }
}
