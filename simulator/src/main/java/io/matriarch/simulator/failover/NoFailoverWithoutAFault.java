package io.matriarch.simulator.failover;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;

/**
 * A failover is decided only during or soon after a fault that can stop the primary's writes, an operator's command, or
 * an aborted switchover. Such a fault hits the primary's host, the network or etcd. Faults of other hosts,
 * orchestrators, their journal or their clocks do not count, unless they hit several synchronous standbys. A primary is
 * also not suspected without a fault. Confirming it in a new epoch is no failover.
 */
public final class NoFailoverWithoutAFault implements Checker {

    /** The effects of a fault can last this long, over several attempts. */
    private static final Duration AFTERMATH = Duration.ofSeconds(30);

    private final ObservedState observed;
    private final Findings findings;
    private final long graceNanos;
    private final long timeoutNanos;
    private final long restartNanos;
    private Optional<Long> abortedNanos = Optional.empty();

    /**
     * The last epoch in which standbys were detached while several of them had faults. That failover has to finish,
     * whatever is declared afterwards.
     */
    private Optional<Epoch> deserted = Optional.empty();

    /**
     * @param rto the bound on an outage: a failover that takes longer is another invariant's matter
     */
    public NoFailoverWithoutAFault(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        this.graceNanos = Math.max(rto.toNanos(), AFTERMATH.toNanos());
        this.timeoutNanos = ExpectedTimings.of(rto).silence().toNanos();
        this.restartNanos = ExpectedTimings.of(rto).restart().toNanos();
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted && isAborted(persisted.event())) {
            abortedNanos = Optional.of(atNanos);
        }
        if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof RevocationStarted revoked
                && hasLostStandbys(atNanos, Optional.of(revoked.from()))) {
            deserted = Optional.of(revoked.epoch());
        }
        if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof FailoverStarted started
                && !started.from().equals(Optional.of(started.to()))
                && !isOrdered(atNanos)
                && !deserted.equals(Optional.of(started.epoch()))
                && !isCaused(atNanos, started.from())) {
            findings.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "%s replaces %s, which no fault affected: %s"
                            .formatted(
                                    started.to(),
                                    started.from().map(InstanceId::value).orElse("no instance"),
                                    started.reason()));
        } else if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof LeaderSuspected suspected
                && !isOrdered(atNanos)
                && !mayLookUnhealthy(atNanos)) {
            findings.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "%s is suspected although no fault affected it".formatted(suspected.leader()));
        }
    }

    /** An aborted change may have stopped the primary, so a failover has to follow. */
    private boolean isAborted(ClusterEvent event) {
        return event instanceof SwitchoverAbandoned
                || event instanceof FailoverAbandoned
                || (event instanceof MajorUpgradeAdvanced next
                        && next.phase() == UpgradePhase.CLOSING
                        && observed.journal()
                                .flatMap(ClusterState::majorUpgrade)
                                .filter(upgrade -> upgrade.phase() == UpgradePhase.STOPPING)
                                .isPresent());
    }

    /** A fault on any host counts: a suspicion is harmless, and another host's fault can affect a new primary. */
    private boolean mayLookUnhealthy(long atNanos) {
        return observed.faults().all().stream()
                .filter(injected -> isRelevant(injected, atNanos))
                .anyMatch(injected -> injected.fault() instanceof Fault.OnNodes
                        // Agents disconnect the first orchestrator, which needs time to reconnect.
                        || injected.fault() instanceof Fault.TwoOrchestrators
                        || injected.fault() instanceof Fault.OrchestratorsCutFromHosts
                        || injected.fault() instanceof Fault.OldAgent
                        || isAReason(injected, Optional.empty()));
    }

    private boolean isOrdered(long atNanos) {
        return abortedNanos.filter(at -> atNanos - at <= graceNanos).isPresent()
                || observed.faults().commands().stream()
                        .anyMatch(order -> mayEndALeadership(order.command(), atNanos - order.atNanos())
                                && atNanos - order.atNanos() <= graceNanos);
    }

    /** A requested restart justifies a failover only if it takes too long. */
    private boolean mayEndALeadership(ClusterCommand command, long agoNanos) {
        return switch (command) {
            case ClusterCommand.Failover _, ClusterCommand.Switchover _, ClusterCommand.Restore _ -> true;
            // The primary may be in the middle of a restart that no longer counts as one.
            case ClusterCommand.Abort _ ->
                observed.faults().commands().stream()
                        .anyMatch(order -> order.command() instanceof ClusterCommand.Restart);
            case ClusterCommand.Restart _ -> agoNanos >= restartNanos;
            case ClusterCommand.Apply _,
                    ClusterCommand.AddInstance _,
                    ClusterCommand.RemoveInstance _,
                    ClusterCommand.RemoveCluster _,
                    ClusterCommand.Adopt _,
                    ClusterCommand.Release _,
                    ClusterCommand.Pause _,
                    ClusterCommand.CancelSchedule _,
                    ClusterCommand.AbortRestart _,
                    ClusterCommand.Unsupported _,
                    ClusterCommand.Maintain _,
                    ClusterCommand.UpgradeMajor _,
                    ClusterCommand.ImportDatabase _,
                    ClusterCommand.Rotate _,
                    ClusterCommand.EndSession _,
                    ClusterCommand.Host _,
                    ClusterCommand.Site _,
                    ClusterCommand.StartJob _,
                    ClusterCommand.Resume _,
                    ClusterCommand.Reinit _,
                    ClusterCommand.Backup _ -> false;
        };
    }

    private boolean isCaused(long atNanos, Optional<InstanceId> leader) {
        return hasLostStandbys(atNanos, leader)
                || observed.faults().all().stream()
                        .anyMatch(injected -> isRelevant(injected, atNanos)
                                && isAReason(injected, leader)
                                && !isTransient(injected, atNanos));
    }

    /** A short hang of the server or its commits is no reason for a failover in async mode. */
    private boolean isTransient(InjectedFault injected, long atNanos) {
        if (injected.fault() instanceof Fault.Restart) {
            return atNanos - injected.beganNanos() < restartNanos;
        }
        var mayPass = injected.fault() instanceof Fault.PostmasterHung
                || injected.fault() instanceof Fault.FsyncStalled
                || injected.fault() instanceof Fault.ConnectionsExhausted;
        return mayPass
                && Math.min(atNanos, injected.endedNanos()) - injected.beganNanos() < timeoutNanos
                && observed.journal().filter(ClusterState::isQuorum).isEmpty()
                && observed.faults().all().stream()
                        .noneMatch(other -> other.fault() instanceof Fault.DurabilityChanged);
    }

    /**
     * In quorum mode a primary cannot commit without standbys. If several have faults, it looks as if the primary were
     * isolated.
     */
    private boolean hasLostStandbys(long atNanos, Optional<InstanceId> leader) {
        return observed.journal().filter(ClusterState::isQuorum).stream()
                        .flatMap(state -> state.instances().keySet().stream())
                        .filter(other -> !leader.equals(Optional.of(other)))
                        .filter(other -> observed.faults().all().stream()
                                .anyMatch(injected ->
                                        mayKeepFromStreaming(injected, other) && isRelevant(injected, atNanos)))
                        .count()
                > 1;
    }

    /** WAL that is removed from the primary affects every standby that reconnects. */
    private static boolean mayKeepFromStreaming(InjectedFault injected, InstanceId standby) {
        return injected.hits(standby) || injected.fault() instanceof Fault.WalRemoved;
    }

    /** A fault that occurred while no decision was possible stays relevant until the grace period after that time. */
    private boolean isRelevant(InjectedFault injected, long atNanos) {
        return injected.wasActive(atNanos, graceNanos)
                || observed.faults().all().stream()
                        .filter(NoFailoverWithoutAFault::blocksDecisions)
                        .filter(pause -> pause.wasActive(atNanos, graceNanos))
                        .anyMatch(pause -> injected.beganNanos() <= pause.endedNanos()
                                && injected.wasActive(Math.max(injected.beganNanos(), pause.beganNanos()), graceNanos));
    }

    /** A suspicion needs a running orchestrator and a writable journal. */
    private static boolean blocksDecisions(InjectedFault injected) {
        return injected.fault() instanceof Fault.JournalDown
                || injected.fault() instanceof Fault.OrchestratorCrashed
                || injected.fault() instanceof Fault.OrchestratorCrashedAfterPersist;
    }

    private static boolean isAReason(InjectedFault injected, Optional<InstanceId> leader) {
        return switch (injected.fault()) {
            // The WAL sender runs on the primary.
            case Fault.WalSenderHung _ -> true;
            case Fault.OnNodes _ -> leader.filter(injected::hits).isPresent();
            case Fault.NetworkLossy _,
                    Fault.NetworkSlow _,
                    Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdAmbiguous _ -> true;
            case Fault.Switchover _, Fault.ForcedFailover _, Fault.ParametersChanged _ -> true;
            // A leader that followed the former upstream has to stop for a rewind.
            case Fault.UpstreamReplaced _ -> true;
            case Fault.ClockStepped _,
                    Fault.EtcdLeaderChanged _,
                    Fault.EtcdWatchesLost _,
                    Fault.LeaderKeyDeleted _,
                    Fault.LeaderKeyOverwritten _,
                    Fault.KeysDeleted _,
                    Fault.OrchestratorCrashed _,
                    Fault.OrchestratorCrashedAfterPersist _,
                    Fault.TwoOrchestrators _,
                    Fault.OrchestratorPaused _,
                    Fault.Unattended _,
                    Fault.SnapshotStale _,
                    Fault.JournalDown _,
                    Fault.JournalSlow _,
                    Fault.JournalAmbiguous _,
                    Fault.Pause _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.Command _,
                    Fault.OnUpstream _ -> false;
        };
    }
}
