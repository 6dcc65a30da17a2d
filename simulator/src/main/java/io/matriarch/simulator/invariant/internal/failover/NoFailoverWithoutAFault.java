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
 * No failover without a fault: a failover is decided only while a fault that can cost the leader its writes lasts, or has ended not
 * long before, or after an operator's command; also after a switchover that was given up, for it had stopped the leader. Such a
 * fault hits the leader's node, the network or etcd. What hits other nodes, the orchestrators, their journal or their clocks is no
 * reason to replace a leader, unless it hits several standbys for which writes wait. Nor is a leader suspected out of the blue. Who is confirmed in a new epoch replaces nobody.
 */
public final class NoFailoverWithoutAFault implements Checker {

    /** What a fault has led to may take as long as this to come to an end: several attempts, one after the other. */
    private static final Duration AFTERMATH = Duration.ofSeconds(30);

    private final Scene scene;
    private final Verdicts verdicts;
    private final long graceNanos;
    private final long patienceNanos;
    private final long restartNanos;
    private Optional<Long> givenUpNanos = Optional.empty();

    /** In which the standbys of a leader were last taken away with several of them in trouble: whatever is declared then, somebody has to lead. */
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

    /** What had begun may have stopped the leader, and somebody has to lead. */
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

    /** Wherever it is: a suspicion does no harm, and what another node suffers can be felt by a leader that has just taken over. */
    private boolean mayLookUnwell(long atNanos) {
        return scene.troubles().all().stream()
                .filter(trouble -> isFelt(trouble, atNanos))
                .anyMatch(trouble -> trouble.fault() instanceof Fault.OnNodes
                        // Agents hang up on the one that came first, which takes its time to be back.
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

    /** Who has a leader restarted wants it to lead on; another may only when that takes too long. */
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
                    ClusterCommand.WithoutTermination _,
                    ClusterCommand.WithOptions _,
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

    /** A server that does not answer, or whose commits hang, may do so for a moment. With its leader there, nobody is replaced for that. */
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

    /** In quorum mode a leader writes nothing without its standbys. When several are in trouble, it may as well be the one that is cut off. */
    private boolean isDeserted(long atNanos, Optional<InstanceId> leader) {
        return scene.journal().filter(ClusterState::isQuorum).stream()
                        .flatMap(state -> state.instances().keySet().stream())
                        .filter(other -> !leader.equals(Optional.of(other)))
                        .filter(other -> scene.troubles().all().stream()
                                .anyMatch(trouble -> mayKeepFromStreaming(trouble, other) && isFelt(trouble, atNanos)))
                        .count()
                > 1;
    }

    /** WAL that is taken from the leader is gone for whoever has to connect again. */
    private static boolean mayKeepFromStreaming(Trouble trouble, InstanceId standby) {
        return trouble.hits(standby) || trouble.fault() instanceof Fault.WalRemoved;
    }

    /** What nobody could act on while it was felt is acted on afterwards: it is felt for as long as that would be. */
    private boolean isFelt(Trouble trouble, long atNanos) {
        return trouble.isFelt(atNanos, graceNanos)
                || scene.troubles().all().stream()
                        .filter(NoFailoverWithoutAFault::letsNobodyAct)
                        .filter(pause -> pause.isFelt(atNanos, graceNanos))
                        .anyMatch(pause -> trouble.beganNanos() <= pause.endedNanos()
                                && trouble.isFelt(Math.max(trouble.beganNanos(), pause.beganNanos()), graceNanos));
    }

    /** A suspicion has to be written, and by somebody. */
    private static boolean letsNobodyAct(Trouble trouble) {
        return trouble.fault() instanceof Fault.JournalDown
                || trouble.fault() instanceof Fault.OrchestratorCrashed
                || trouble.fault() instanceof Fault.OrchestratorCrashedAfterPersist;
    }

    private static boolean isAReason(Trouble trouble, Optional<InstanceId> leader) {
        return switch (trouble.fault()) {
            // It is a process of whoever leads.
            case Fault.WalSenderHung _ -> true;
            case Fault.OnNodes _ -> leader.filter(trouble::hits).isPresent();
            case Fault.NetworkLossy _,
                    Fault.NetworkSlow _,
                    Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdAmbiguous _ -> true;
            case Fault.Switchover _, Fault.ForcedFailover _, Fault.ParametersChanged _ -> true;
            // Who follows the one before has to stop for a rewind.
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
