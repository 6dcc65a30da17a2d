package io.matriarch.simulator.invariant.internal.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverAbandoned;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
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

    private final Scene scene;
    private final Verdicts verdicts;
    private final long graceNanos;
    private final long patienceNanos;
    private final long restartNanos;
    private Optional<Long> givenUpNanos = Optional.empty();

    /**
     * The last epoch in which standbys were detached while several of them had faults. That failover has to finish,
     * whatever is declared afterwards.
     */
    private Optional<Epoch> deserted = Optional.empty();

    /**
     * @param rto the bound on an outage: a failover that takes longer is another invariant's matter
     */
    public NoFailoverWithoutAFault(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        this.graceNanos = Math.max(rto.toNanos(), AFTERMATH.toNanos());
        this.patienceNanos = Terms.of(rto).silence().toNanos();
        this.restartNanos = Terms.of(rto).restart().toNanos();
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof EventPersisted persisted && isGivenUp(persisted.event())) {
            givenUpNanos = Optional.of(atNanos);
        }
        if (happening instanceof EventPersisted persisted
                && persisted.event() instanceof RevocationStarted revoked
                && isDeserted(atNanos, Optional.of(revoked.from()))) {
            deserted = Optional.of(revoked.epoch());
        }
        if (happening instanceof EventPersisted persisted
                && persisted.event() instanceof FailoverStarted started
                && !started.from().equals(Optional.of(started.to()))
                && !isOrdered(atNanos)
                && !deserted.equals(Optional.of(started.epoch()))
                && !isCaused(atNanos, started.from())) {
            verdicts.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "%s replaces %s, which no fault affected: %s"
                            .formatted(
                                    started.to(),
                                    started.from().map(InstanceId::value).orElse("no instance"),
                                    started.reason()));
        } else if (happening instanceof EventPersisted persisted
                && persisted.event() instanceof LeaderSuspected suspected
                && !isOrdered(atNanos)
                && !mayLookUnwell(atNanos)) {
            verdicts.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "%s is suspected although no fault affected it".formatted(suspected.leader()));
        }
    }

    /** An aborted change may have stopped the primary, so a failover has to follow. */
    private boolean isGivenUp(ClusterEvent event) {
        return event instanceof SwitchoverAbandoned
                || event instanceof FailoverAbandoned
                || (event instanceof MajorUpgradeAdvanced next
                        && next.phase() == UpgradePhase.CLOSING
                        && scene.journal()
                                .flatMap(ClusterState::majorUpgrade)
                                .filter(upgrade -> upgrade.phase() == UpgradePhase.STOPPING)
                                .isPresent());
    }

    /** A fault on any host counts: a suspicion is harmless, and another host's fault can affect a new primary. */
    private boolean mayLookUnwell(long atNanos) {
        return scene.troubles().all().stream()
                .filter(trouble -> isFelt(trouble, atNanos))
                .anyMatch(trouble -> trouble.fault() instanceof Fault.OnNodes
                        // Agents disconnect the first orchestrator, which needs time to reconnect.
                        || trouble.fault() instanceof Fault.TwoOrchestrators
                        || trouble.fault() instanceof Fault.OrchestratorsCutFromHosts
                        || trouble.fault() instanceof Fault.OldAgent
                        || isAReason(trouble, Optional.empty()));
    }

    private boolean isOrdered(long atNanos) {
        return givenUpNanos.filter(at -> atNanos - at <= graceNanos).isPresent()
                || scene.troubles().orders().stream()
                        .anyMatch(order -> mayEndALeadership(order.command(), atNanos - order.atNanos())
                                && atNanos - order.atNanos() <= graceNanos);
    }

    /** A requested restart justifies a failover only if it takes too long. */
    private boolean mayEndALeadership(ClusterCommand command, long agoNanos) {
        return switch (command) {
            case ClusterCommand.Failover _, ClusterCommand.Switchover _, ClusterCommand.Restore _ -> true;
            // The primary may be in the middle of a restart that no longer counts as one.
            case ClusterCommand.Abort _ ->
                scene.troubles().orders().stream().anyMatch(order -> order.command() instanceof ClusterCommand.Restart);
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
                    ClusterCommand.Rotate _,
                    ClusterCommand.Host _,
                    ClusterCommand.Site _,
                    ClusterCommand.StartJob _,
                    ClusterCommand.Resume _,
                    ClusterCommand.Reinit _,
                    ClusterCommand.Backup _ -> false;
        };
    }

    private boolean isCaused(long atNanos, Optional<InstanceId> leader) {
        return isDeserted(atNanos, leader)
                || scene.troubles().all().stream()
                        .anyMatch(trouble -> isFelt(trouble, atNanos)
                                && isAReason(trouble, leader)
                                && !isToBeSatOut(trouble, atNanos));
    }

    /** A short hang of the server or its commits is no reason for a failover in async mode. */
    private boolean isToBeSatOut(Trouble trouble, long atNanos) {
        if (trouble.fault() instanceof Fault.Restart) {
            return atNanos - trouble.beganNanos() < restartNanos;
        }
        var mayPass = trouble.fault() instanceof Fault.PostmasterHung
                || trouble.fault() instanceof Fault.FsyncStalled
                || trouble.fault() instanceof Fault.ConnectionsExhausted;
        return mayPass
                && Math.min(atNanos, trouble.endedNanos()) - trouble.beganNanos() < patienceNanos
                && scene.journal().filter(ClusterState::isQuorum).isEmpty()
                && scene.troubles().all().stream().noneMatch(other -> other.fault() instanceof Fault.DurabilityChanged);
    }

    /**
     * In quorum mode a primary cannot commit without standbys. If several have faults, it looks as if the primary were
     * isolated.
     */
    private boolean isDeserted(long atNanos, Optional<InstanceId> leader) {
        return scene.journal().filter(ClusterState::isQuorum).stream()
                        .flatMap(state -> state.instances().keySet().stream())
                        .filter(other -> !leader.equals(Optional.of(other)))
                        .filter(other -> scene.troubles().all().stream()
                                .anyMatch(trouble -> mayKeepFromStreaming(trouble, other) && isFelt(trouble, atNanos)))
                        .count()
                > 1;
    }

    /** WAL that is removed from the primary affects every standby that reconnects. */
    private static boolean mayKeepFromStreaming(Trouble trouble, InstanceId standby) {
        return trouble.hits(standby) || trouble.fault() instanceof Fault.WalRemoved;
    }

    /** A fault that occurred while no decision was possible stays relevant until the grace period after that time. */
    private boolean isFelt(Trouble trouble, long atNanos) {
        return trouble.isFelt(atNanos, graceNanos)
                || scene.troubles().all().stream()
                        .filter(NoFailoverWithoutAFault::letsNobodyAct)
                        .filter(pause -> pause.isFelt(atNanos, graceNanos))
                        .anyMatch(pause -> trouble.beganNanos() <= pause.endedNanos()
                                && trouble.isFelt(Math.max(trouble.beganNanos(), pause.beganNanos()), graceNanos));
    }

    /** A suspicion needs a running orchestrator and a writable journal. */
    private static boolean letsNobodyAct(Trouble trouble) {
        return trouble.fault() instanceof Fault.JournalDown
                || trouble.fault() instanceof Fault.OrchestratorCrashed
                || trouble.fault() instanceof Fault.OrchestratorCrashedAfterPersist;
    }

    private static boolean isAReason(Trouble trouble, Optional<InstanceId> leader) {
        return switch (trouble.fault()) {
            // The WAL sender runs on the primary.
            case Fault.WalSenderHung _ -> true;
            case Fault.OnNodes _ -> leader.filter(trouble::hits).isPresent();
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
