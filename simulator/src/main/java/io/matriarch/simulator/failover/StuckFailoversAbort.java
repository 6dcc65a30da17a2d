package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.KeyGone;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A failover is aborted if its candidate does not acquire the leader key, or if the old primary reports that it accepts
 * writes again under its lease and in its old epoch. This also holds during concurrent faults, where no other bound
 * applies. Not checked during faults of etcd, the orchestrators, their journal or their clocks.
 */
public final class StuckFailoversAbort implements Checker {

    private static final long MARGIN_NANOS = Duration.ofSeconds(5).toNanos();

    /** The time within which a received report is acted on. */
    private static final long TAKEN_IN_NANOS = Duration.ofSeconds(2).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final long timeoutNanos;
    private @Nullable InstanceId candidate;
    private long sinceNanos;
    private @Nullable FailoverStarted underWay;

    /** Since when the old primary reports that it is back; {@link ObservedState#NEVER} if it does not. */
    private long backSinceNanos = ObservedState.NEVER;

    public StuckFailoversAbort(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        var timings = ExpectedTimings.of(rto);
        this.timeoutNanos = timings.promotion().plus(timings.lease().ttl()).toNanos() + MARGIN_NANOS;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (candidate != null && atNanos - sinceNanos > timeoutNanos) {
            judge(atNanos, candidate);
        }
        if (traceEvent instanceof Heard(var _, var report)) {
            listen(atNanos, report);
        } else if (traceEvent instanceof EventPersisted persisted) {
            backSinceNanos = ObservedState.NEVER;
            if (persisted.event() instanceof FailoverStarted started) {
                candidate = observed.isHolder(started.to()) ? null : started.to();
                sinceNanos = atNanos;
                underWay = started;
            } else if (persisted.event() instanceof FailoverAbandoned
                    || persisted.event() instanceof LeaderPromoted
                    || persisted.event() instanceof FailoverCompleted
                    || persisted.event() instanceof ClusterRemovalStarted) {
                candidate = null;
                underWay = null;
            }
        } else if (traceEvent instanceof KeyTaken(var holder, var _, var _)) {
            candidate = candidate != null && candidate.value().equals(holder) ? null : candidate;
            sinceNanos = atNanos;
        } else if (traceEvent instanceof KeyGone) {
            sinceNanos = atNanos;
        }
    }

    private void listen(long atNanos, AgentReport report) {
        if (underWay == null || !isReplaced(underWay, report.instance())) {
            return;
        }
        var isBack = report.servesWrites()
                && report.ailment().isEmpty()
                && report.accepted().isBefore(underWay.epoch())
                && observed.isHolder(report.instance());
        backSinceNanos = isBack ? Math.min(backSinceNanos, atNanos) : ObservedState.NEVER;
        if (isBack
                && atNanos - backSinceNanos > TAKEN_IN_NANOS
                && observed.faults().active(atNanos, TAKEN_IN_NANOS).stream()
                        .noneMatch(StuckFailoversAbort::disturbs)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s has reported that it accepts writes again, but the failover to %s was not aborted"
                            .formatted(report.instance(), underWay.to()));
            underWay = null;
        }
    }

    /**
     * Whether it is replaced on a suspicion. A failover by an operator, or after its standbys were detached, may go on.
     */
    private boolean isReplaced(FailoverStarted started, InstanceId instance) {
        return started.from().filter(instance::equals).isPresent()
                && !started.to().equals(instance)
                && started.revokedAt().isEmpty()
                && started.restored().isEmpty()
                && observed.journal().flatMap(ClusterState::suspicion).isPresent();
    }

    private void judge(long atNanos, InstanceId waitedFor) {
        if (observed.faults().active(atNanos, timeoutNanos).stream().noneMatch(StuckFailoversAbort::disturbs)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "candidate %s has not acquired the leader key for %d s, but the failover was not aborted"
                            .formatted(waitedFor, timeoutNanos / 1_000_000_000));
        }
        candidate = null;
    }

    /** Whether the fault may keep orchestrators from noticing a problem or recording a decision. */
    public static boolean disturbs(InjectedFault injected) {
        return switch (injected.fault()) {
            case Fault.OrchestratorCrashed _,
                    Fault.OrchestratorCrashedAfterPersist _,
                    Fault.TwoOrchestrators _,
                    Fault.OrchestratorPaused _,
                    Fault.Unattended _,
                    Fault.SnapshotStale _,
                    Fault.JournalDown _,
                    Fault.JournalSlow _,
                    Fault.JournalAmbiguous _,
                    Fault.ClockStepped _,
                    Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdAmbiguous _,
                    Fault.EtcdLeaderChanged _,
                    Fault.EtcdWatchesLost _,
                    Fault.LeaderKeyDeleted _,
                    Fault.LeaderKeyOverwritten _,
                    Fault.KeysDeleted _,
                    Fault.NetworkLossy _,
                    Fault.NetworkSlow _ -> true;
            case Fault.OnNodes _,
                    Fault.Switchover _,
                    Fault.ForcedFailover _,
                    Fault.Pause _,
                    Fault.ParametersChanged _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.Command _,
                    Fault.OnUpstream _ -> false;
        };
    }
}
