package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;

/** Which faults keep orchestrators from a host. */
public final class HostReachability {

    private HostReachability() {}

    /** Whether an orchestrator can still log in to the host of {@code instance} during that fault. */
    public static boolean leavesReachable(InstanceId instance, InjectedFault injected) {
        return switch (injected.fault()) {
            case Fault.AgentFrozen _,
                    Fault.AgentKilled _,
                    Fault.AgentBroken _,
                    Fault.DeadmanKilled _,
                    Fault.CopyBoots _,
                    Fault.CutFromEtcd _,
                    Fault.CutFromPeers _,
                    Fault.CutFromClients _,
                    Fault.PostmasterKilled _,
                    Fault.PostmasterHung _,
                    Fault.ReplicationBroken _,
                    Fault.WalRemoved _,
                    Fault.WalSenderHung _,
                    Fault.ReplicationSlow _,
                    Fault.ReplayPaused _,
                    Fault.RewindFails _,
                    Fault.StepFails _,
                    Fault.PromotedByHand _,
                    Fault.DiskRunsFull _,
                    Fault.ConnectionsExhausted _ -> true;
            case Fault.OnNodes _ -> !injected.hits(instance);
            case Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdLeaderChanged _,
                    Fault.EtcdAmbiguous _,
                    Fault.EtcdWatchesLost _,
                    Fault.LeaderKeyDeleted _,
                    Fault.LeaderKeyOverwritten _,
                    Fault.KeysDeleted _,
                    Fault.Pause _,
                    Fault.Switchover _,
                    Fault.ForcedFailover _,
                    Fault.ParametersChanged _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.Command _,
                    Fault.OnUpstream _ -> true;
            case Fault.NetworkLossy _,
                    Fault.NetworkSlow _,
                    Fault.ClockStepped _,
                    Fault.OrchestratorCrashed _,
                    Fault.OrchestratorCrashedAfterPersist _,
                    Fault.TwoOrchestrators _,
                    Fault.OrchestratorPaused _,
                    Fault.Unattended _,
                    Fault.SnapshotStale _,
                    Fault.JournalDown _,
                    Fault.JournalSlow _,
                    Fault.JournalAmbiguous _ -> false;
        };
    }
}
