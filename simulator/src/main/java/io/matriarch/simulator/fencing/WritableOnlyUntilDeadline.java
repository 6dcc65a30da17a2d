package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CanaryAcknowledged;
import io.matriarch.simulator.history.TraceEvent.DeadlineUnproven;
import io.matriarch.simulator.history.TraceEvent.KeyGone;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.history.TraceEvent.WritesUnguarded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExemptions;
import io.matriarch.simulator.invariant.DeadlineExtensions;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.StandbyDetachments;
import java.util.Optional;

/**
 * A1: a server is writable only until its write deadline, which ends a margin before the lease. So a server that
 * becomes writable holds the leader key, it is not writable when that key expires or passes to another, and it
 * acknowledges no write sent after that.
 *
 * <p>A primary whose standbys were detached may stay writable for a while, but must acknowledge nothing.
 *
 * <p>In quorum mode an acknowledged heartbeat write also extends the deadline ({@link DeadlineExtensions}). None is acknowledged
 * that was sent after another instance acquired a later epoch.
 *
 * <p>An agent never sets a later deadline than it was granted, nor enables writes without a watchdog process, even if
 * no harm follows.
 *
 * <p>{@link DeadlineExemptions} has the exemptions.
 */
public final class WritableOnlyUntilDeadline implements Checker {

    private final ObservedState observed;
    private final DeadlineExemptions exemptions;
    private final DeadlineExtensions extensions;
    private final StandbyDetachments revocations;
    private final Findings findings;

    public WritableOnlyUntilDeadline(
            ObservedState observed,
            DeadlineExemptions exemptions,
            DeadlineExtensions extensions,
            StandbyDetachments revocations,
            Findings findings) {
        this.observed = observed;
        this.exemptions = exemptions;
        this.extensions = extensions;
        this.revocations = revocations;
        this.findings = findings;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.AgentEnded ended) {
            onAgentEnded(atNanos, ended.instance());
        }
        if (traceEvent instanceof WriteAcknowledged write) {
            onAcknowledged(atNanos, write);
        } else if (traceEvent instanceof BecameWritable became) {
            if (!observed.isHolder(became.instance())) {
                judge(atNanos, became.instance(), observed.holder(), "becomes writable");
            }
        } else if (traceEvent instanceof CanaryAcknowledged heartbeat) {
            onHeartbeat(atNanos, heartbeat);
        } else if (traceEvent instanceof WritesUnguarded(var instance)) {
            if (observed.watchdogGap(instance).isEmpty()) {
                violated(
                        atNanos,
                        instance,
                        observed.holder(),
                        "is about to accept writes without an armed watchdog process");
            }
        } else if (traceEvent instanceof DeadlineUnproven(var instance, var by)) {
            violated(
                    atNanos,
                    instance,
                    observed.holder(),
                    "has a write deadline %d ms later than its agent was granted".formatted(by.toMillis()));
        } else if (traceEvent instanceof TraceEvent.DeadlineWaived(var instance, var waived)) {
            if (waived
                    && observed.isHolder(instance)
                    && (extensions.waivers().canBeReplacedFromOutside()
                            || !extensions.waivers().needsNoDeadline(instance))) {
                judge(atNanos, instance, observed.holder(), "runs without a write deadline, although it needs one");
            }
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded(var record, var _)) {
            observed.holder()
                    .filter(holder -> record.current().isEmpty()
                            && extensions.waivers().isWaived(holder)
                            && !extensions.waivers().hasNoCandidate(holder))
                    .ifPresent(holder -> violated(
                            atNanos,
                            holder,
                            observed.holder(),
                            "records the empty set before its watchdog process is armed"));
        } else if (traceEvent instanceof KeyGone gone) {
            if (!gone.isByHand()) {
                onOver(
                        atNanos,
                        Optional.empty(),
                        "is writable when the leader key of " + gone.holder() + " disappears: " + gone.why());
            }
        } else if (traceEvent instanceof KeyTaken(var holder, var epoch, var _)) {
            onKeyTaken(atNanos, InstanceId.parse(holder), epoch);
            onOver(
                    atNanos,
                    Optional.of(InstanceId.parse(holder)),
                    "is writable when " + holder + " acquires the leader key for epoch " + epoch);
        } else if (observed.holder().isEmpty()) {
            onExtensionsExpired(atNanos);
        }
    }

    private void onKeyTaken(long atNanos, InstanceId holder, Epoch epoch) {
        if (observed.keyEpoch().isBefore(epoch)
                && observed.isWritable(holder)
                && extensions.waivers().isWaived(holder)) {
            violated(
                    atNanos,
                    holder,
                    observed.holder(),
                    "acquires epoch %s before its watchdog process is armed".formatted(epoch));
        }
    }

    /** Only a fault can keep a release from ending the waiver before it stops the agent. */
    private void onAgentEnded(long atNanos, InstanceId instance) {
        if (extensions.waivers().isWaived(instance)
                && observed.journal()
                        .flatMap(ClusterState::handover)
                        .filter(handover -> !handover.kind().adopts())
                        .isPresent()
                && observed.faults().all().stream().allMatch(injected -> injected.fault() instanceof Fault.Command)) {
            violated(atNanos, instance, observed.holder(), "has run without a write deadline during its release");
        }
    }

    private void onExtensionsExpired(long atNanos) {
        for (var instance : observed.writable()) {
            if (extensions.hasJustExpired(instance, atNanos)) {
                judge(atNanos, instance, Optional.empty(), "is writable after its write deadline has passed");
            }
        }
    }

    private void onAcknowledged(long atNanos, WriteAcknowledged write) {
        if (!observed.isHolder(write.by()) && observed.keyChangedNanos() <= write.sentNanos()) {
            var what = "acknowledges write %d, sent at %d ns".formatted(write.write(), write.sentNanos());
            if (revocations.isDetached(write.by())) {
                violated(atNanos, write.by(), observed.holder(), what);
            } else if (observed.holder().isPresent() || !extensions.wasExtendedAfter(write.by(), write.sentNanos())) {
                judge(atNanos, write.by(), observed.holder(), what);
            }
        }
    }

    private void onHeartbeat(long atNanos, CanaryAcknowledged heartbeat) {
        if (heartbeat.epoch().isBefore(observed.keyEpoch()) && observed.keyChangedNanos() <= heartbeat.sentNanos()) {
            violated(
                    atNanos,
                    heartbeat.instance(),
                    observed.holder(),
                    "has a heartbeat write of epoch %s acknowledged that was sent after the leader key of epoch %s was acquired"
                            .formatted(heartbeat.epoch(), observed.keyEpoch()));
        }
    }

    private void onOver(long atNanos, Optional<InstanceId> taker, String what) {
        for (var instance : observed.writable()) {
            if (taker.filter(instance::equals).isEmpty() && !revocations.isDetached(instance)) {
                judge(atNanos, instance, taker, what);
            }
        }
    }

    private void judge(long atNanos, InstanceId instance, Optional<InstanceId> holder, String what) {
        if (!observed.isUnderAgent(instance) || (holder.isEmpty() && extensions.isExtended(instance, atNanos))) {
            return;
        }
        var exemption = exemptions.exemption(instance, atNanos);
        exemption.ifPresentOrElse(
                why -> findings.exempted(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, why),
                () -> violated(atNanos, instance, holder, what));
    }

    private void violated(long atNanos, InstanceId instance, Optional<InstanceId> holder, String what) {
        findings.violated(
                Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                atNanos,
                "%s %s; the leader key is held by %s"
                        .formatted(instance, what, holder.map(InstanceId::value).orElse("no instance")));
    }
}
