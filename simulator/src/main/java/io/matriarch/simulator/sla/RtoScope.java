package io.matriarch.simulator.sla;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.FaultLog;
import io.matriarch.simulator.history.InjectedFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether {@code pg_rto} applies to an outage: it needs a single fault, an etcd quorum and a promotable
 * standby. A fault is single if no other is active during the outage or ended shortly before. An operator's command
 * counts as a fault.
 */
final class RtoScope {

    /** The time to recover from a fault: a rewind or a clone, with back-off. */
    private static final long RECOVERY_NANOS = Duration.ofSeconds(20).toNanos();

    private final FaultLog faultLog;

    RtoScope(FaultLog faultLog) {
        this.faultLog = faultLog;
    }

    /** The faults that may have caused an outage in that interval, in the order in which they began. */
    private List<InjectedFault> relevantFaults(long fromNanos, long toNanos) {
        return faultLog.all().stream()
                .filter(injected -> !isCircumstance(injected) && injected.beganNanos() <= toNanos)
                .filter(injected -> injected.beganNanos() >= fromNanos || injected.wasActive(fromNanos, RECOVERY_NANOS))
                .toList();
    }

    /** The bound holds without an orchestrator too, so neither its loss nor its return counts as a second fault. */
    private static boolean isCircumstance(InjectedFault injected) {
        return injected.fault() instanceof Fault.Unattended && !(injected.fault() instanceof Fault.OldAgent);
    }

    /** The name of the outage's fault: the first that began in it, else the last before; {@code none} without one. */
    String cause(long fromNanos, long toNanos) {
        var cause = "none";
        for (var injected : faultLog.all()) {
            if (injected.beganNanos() > toNanos) {
                break;
            }
            if (injected.fault() instanceof Fault.Unattended) {
                continue;
            }
            cause = injected.fault().word();
            if (injected.beganNanos() >= fromNanos) {
                break;
            }
        }
        return cause;
    }

    /** Whether all faults in that interval affected only the clients' path or the whole network. */
    boolean isOnlyNetwork(long fromNanos, long toNanos) {
        return relevantFaults(fromNanos, toNanos).stream()
                .map(InjectedFault::fault)
                .allMatch(fault -> fault instanceof Fault.CutFromClients
                        || fault instanceof Fault.NetworkLossy
                        || fault instanceof Fault.NetworkSlow);
    }

    /** Why the bound does not apply to an outage from {@code fromNanos} to {@code toNanos}. */
    Optional<RtoExclusion> exclusion(long fromNanos, long toNanos) {
        var relevantFaults = relevantFaults(fromNanos, toNanos);
        return relevantFaults.stream()
                .flatMap(injected -> exclusion(injected).stream())
                .findFirst()
                .or(() -> relevantFaults.size() > 1 ? Optional.of(RtoExclusion.SEVERAL_FAULTS) : Optional.empty());
    }

    /** Why a fault is out of scope even alone. */
    private static Optional<RtoExclusion> exclusion(InjectedFault injected) {
        if (injected.fault() instanceof Fault.OnNodes onNodes && onNodes.target() == Target.ALL) {
            return Optional.of(RtoExclusion.ALL_HOSTS_AFFECTED);
        }
        return switch (injected.fault()) {
            case Fault.EtcdFrozen _, Fault.EtcdQuorumLost _, Fault.EtcdAmbiguous _ ->
                Optional.of(RtoExclusion.ETCD_UNAVAILABLE);
            case Fault.CutFromClients _ -> Optional.of(RtoExclusion.CLIENTS_CUT_OFF);
            case Fault.NetworkLossy _, Fault.NetworkSlow _ -> Optional.of(RtoExclusion.NETWORK_DEGRADED);
            case Fault.JournalDown _, Fault.JournalSlow _, Fault.JournalAmbiguous _ ->
                Optional.of(RtoExclusion.JOURNAL_UNAVAILABLE);
            case Fault.LoginsBroken _ -> Optional.of(RtoExclusion.FENCING_FAILED);
            case Fault.Command _ -> Optional.of(RtoExclusion.IN_OPERATION);
            case Fault.Pause _ -> Optional.of(RtoExclusion.PAUSED);
            case Fault.ConnectionsExhausted _ -> Optional.of(RtoExclusion.CONNECTIONS_EXHAUSTED);
            case Fault.NodeHalfCutOff _,
                    Fault.CutFromOrchestrators _,
                    Fault.CutFromPeers _,
                    Fault.CutFromEtcd _,
                    Fault.NodeCutOff _,
                    Fault.PostmasterKilled _,
                    Fault.KilledUnderLoad _,
                    Fault.PostmasterHung _,
                    Fault.DiskFull _,
                    Fault.FsyncStalled _,
                    Fault.ReplicationBroken _,
                    Fault.WalRemoved _,
                    Fault.WalSenderHung _,
                    Fault.ReplicationSlow _,
                    Fault.ReplayPaused _,
                    Fault.RewindFails _,
                    Fault.StepFails _,
                    Fault.PromotedByHand _,
                    Fault.DiskRunsFull _,
                    Fault.InodesRunOut _,
                    Fault.HostCrashed _,
                    Fault.PowerLost _,
                    Fault.DataLost _,
                    Fault.OnStorage _,
                    Fault.VolumeSwapped _,
                    Fault.AgentKilled _,
                    Fault.AgentFrozen _,
                    Fault.AgentBroken _,
                    Fault.DeadmanKilled _,
                    Fault.CopyBoots _,
                    Fault.MachineStalled _,
                    Fault.ClockRate _,
                    Fault.ClockStepped _,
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
                    Fault.Switchover _,
                    Fault.ForcedFailover _,
                    Fault.Restart _,
                    Fault.Reinit _,
                    Fault.ParametersChanged _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.OnUpstream _ -> Optional.empty();
        };
    }
}
