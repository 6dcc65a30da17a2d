package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.CanaryAcknowledged;
import io.matriarch.simulator.history.Happening.DeadlineUnproven;
import io.matriarch.simulator.history.Happening.KeyGone;
import io.matriarch.simulator.history.Happening.KeyTaken;
import io.matriarch.simulator.history.Happening.WriteAcknowledged;
import io.matriarch.simulator.history.Happening.WritesUnguarded;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Revocations;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import io.matriarch.simulator.invariant.internal.scene.Vouches;
import io.matriarch.simulator.invariant.internal.scene.Windows;
import java.util.Optional;

/**
 * A1: a server is writable only until its write deadline, which ends a margin before the lease. So a server that
 * becomes writable holds the leader key, it is not writable when that key expires or passes to another, and it
 * acknowledges no write sent after that.
 *
 * <p>A primary whose standbys were detached may stay writable for a while, but must acknowledge nothing.
 *
 * <p>In quorum mode an acknowledged heartbeat write also extends the deadline ({@link Vouches}). None is acknowledged
 * that was sent after another instance acquired a later epoch.
 *
 * <p>An agent never sets a later deadline than it was granted, nor enables writes without a watchdog process, even if
 * no harm follows.
 *
 * <p>{@link Windows} has the exemptions.
 */
public final class WritableOnlyUnderAuthority implements Checker {

    private final Scene scene;
    private final Windows windows;
    private final Vouches vouches;
    private final Revocations revocations;
    private final Verdicts verdicts;

    public WritableOnlyUnderAuthority(
            Scene scene, Windows windows, Vouches vouches, Revocations revocations, Verdicts verdicts) {
        this.scene = scene;
        this.windows = windows;
        this.vouches = vouches;
        this.revocations = revocations;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsWrites() {
        return true;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.AgentEnded ended) {
            onAgentEnded(atNanos, ended.instance());
        }
        if (happening instanceof WriteAcknowledged write) {
            onAcknowledged(atNanos, write);
        } else if (happening instanceof BecameWritable became) {
            if (!scene.isHolder(became.instance())) {
                judge(atNanos, became.instance(), scene.holder(), "becomes writable");
            }
        } else if (happening instanceof CanaryAcknowledged canary) {
            onCanary(atNanos, canary);
        } else if (happening instanceof WritesUnguarded(var instance)) {
            if (scene.unwatched(instance).isEmpty()) {
                violated(
                        atNanos,
                        instance,
                        scene.holder(),
                        "is about to accept writes without an armed watchdog process");
            }
        } else if (happening instanceof DeadlineUnproven(var instance, var by)) {
            violated(
                    atNanos,
                    instance,
                    scene.holder(),
                    "has a write deadline %d ms later than its agent was granted".formatted(by.toMillis()));
        } else if (happening instanceof Happening.DeadlineWaived(var instance, var waived)) {
            if (waived
                    && scene.isHolder(instance)
                    && (vouches.waivers().canBeReplacedFromOutside()
                            || !vouches.waivers().needsNoDeadline(instance))) {
                judge(atNanos, instance, scene.holder(), "runs without a write deadline, although it needs one");
            }
        } else if (happening instanceof Happening.StandbysRecorded(var record, var _)) {
            scene.holder()
                    .filter(holder -> record.current().isEmpty()
                            && vouches.waivers().isWaived(holder)
                            && !vouches.waivers().hasNoCandidate(holder))
                    .ifPresent(holder -> violated(
                            atNanos,
                            holder,
                            scene.holder(),
                            "records the empty set before its watchdog process is armed"));
        } else if (happening instanceof KeyGone gone) {
            if (!gone.isByHand()) {
                onOver(
                        atNanos,
                        Optional.empty(),
                        "is writable when the leader key of " + gone.holder() + " disappears: " + gone.why());
            }
        } else if (happening instanceof KeyTaken(var holder, var epoch, var _)) {
            onKeyTaken(atNanos, InstanceId.parse(holder), epoch);
            onOver(
                    atNanos,
                    Optional.of(InstanceId.parse(holder)),
                    "is writable when " + holder + " acquires the leader key for epoch " + epoch);
        } else if (scene.holder().isEmpty()) {
            onVouchesOver(atNanos);
        }
    }

    private void onKeyTaken(long atNanos, InstanceId holder, Epoch epoch) {
        if (scene.keyEpoch().isBefore(epoch)
                && scene.isWritable(holder)
                && vouches.waivers().isWaived(holder)) {
            violated(
                    atNanos,
                    holder,
                    scene.holder(),
                    "acquires epoch %s before its watchdog process is armed".formatted(epoch));
        }
    }

    /** Only a fault can keep a release from ending the waiver before it stops the agent. */
    private void onAgentEnded(long atNanos, InstanceId instance) {
        if (vouches.waivers().isWaived(instance)
                && scene.journal()
                        .flatMap(ClusterState::handover)
                        .filter(handover -> !handover.kind().adopts())
                        .isPresent()
                && scene.troubles().all().stream().allMatch(trouble -> trouble.fault() instanceof Fault.Command)) {
            violated(atNanos, instance, scene.holder(), "has run without a write deadline during its release");
        }
    }

    private void onVouchesOver(long atNanos) {
        for (var instance : scene.writable()) {
            if (vouches.haveEnded(instance, atNanos)) {
                judge(atNanos, instance, Optional.empty(), "is writable after its write deadline has passed");
            }
        }
    }

    private void onAcknowledged(long atNanos, WriteAcknowledged write) {
        if (!scene.isHolder(write.by()) && scene.keyChangedNanos() <= write.sentNanos()) {
            var what = "acknowledges write %d, sent at %d ns".formatted(write.write(), write.sentNanos());
            if (revocations.isRevoked(write.by())) {
                violated(atNanos, write.by(), scene.holder(), what);
            } else if (scene.holder().isPresent() || !vouches.stoodAfter(write.by(), write.sentNanos())) {
                judge(atNanos, write.by(), scene.holder(), what);
            }
        }
    }

    private void onCanary(long atNanos, CanaryAcknowledged canary) {
        if (canary.epoch().isBefore(scene.keyEpoch()) && scene.keyChangedNanos() <= canary.sentNanos()) {
            violated(
                    atNanos,
                    canary.instance(),
                    scene.holder(),
                    "has a heartbeat write of epoch %s acknowledged that was sent after the leader key of epoch %s was acquired"
                            .formatted(canary.epoch(), scene.keyEpoch()));
        }
    }

    private void onOver(long atNanos, Optional<InstanceId> taker, String what) {
        for (var instance : scene.writable()) {
            if (taker.filter(instance::equals).isEmpty() && !revocations.isRevoked(instance)) {
                judge(atNanos, instance, taker, what);
            }
        }
    }

    private void judge(long atNanos, InstanceId instance, Optional<InstanceId> holder, String what) {
        if (!scene.isUnderAgent(instance) || (holder.isEmpty() && vouches.standFor(instance, atNanos))) {
            return;
        }
        var excuse = windows.lapse(instance, atNanos);
        excuse.ifPresentOrElse(
                why -> verdicts.excused(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, why),
                () -> violated(atNanos, instance, holder, what));
    }

    private void violated(long atNanos, InstanceId instance, Optional<InstanceId> holder, String what) {
        verdicts.violated(
                Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                atNanos,
                "%s %s; the leader key is held by %s"
                        .formatted(instance, what, holder.map(InstanceId::value).orElse("no instance")));
    }
}
