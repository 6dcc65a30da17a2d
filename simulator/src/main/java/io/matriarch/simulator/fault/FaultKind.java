package io.matriarch.simulator.fault;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The properties of one kind of fault: its name, area and duration, and how it is drawn. */
public enum FaultKind {
    POSTMASTER_KILLED(
            FaultArea.POSTGRES, Fault.PostmasterKilled.class, draw -> new Fault.PostmasterKilled(draw.target())),
    KILLED_UNDER_LOAD(
            FaultArea.POSTGRES,
            Fault.KilledUnderLoad.class,
            draw -> new Fault.KilledUnderLoad(draw.target(), draw.between(1, 25))),
    POSTMASTER_HUNG(
            FaultArea.POSTGRES, Fault.PostmasterHung.class, 5, 35, draw -> new Fault.PostmasterHung(draw.target())),
    DISK_FULL(FaultArea.POSTGRES, Fault.DiskFull.class, 5, 35, draw -> new Fault.DiskFull(draw.target())),
    DISK_RUNS_FULL(FaultArea.POSTGRES, Fault.DiskRunsFull.class, 5, 35, draw -> new Fault.DiskRunsFull(draw.target())),
    INODES_RUN_OUT(FaultArea.POSTGRES, Fault.InodesRunOut.class, 5, 60, draw -> new Fault.InodesRunOut(draw.target())),
    FSYNC_STALLED(FaultArea.POSTGRES, Fault.FsyncStalled.class, 5, 35, draw -> new Fault.FsyncStalled(draw.target())),
    CONNECTIONS_EXHAUSTED(
            FaultArea.POSTGRES,
            Fault.ConnectionsExhausted.class,
            5,
            35,
            draw -> new Fault.ConnectionsExhausted(draw.target())),
    REPLICATION_BROKEN(
            FaultArea.POSTGRES,
            Fault.ReplicationBroken.class,
            5,
            35,
            draw -> new Fault.ReplicationBroken(draw.standby())),
    WAL_REMOVED(FaultArea.POSTGRES, Fault.WalRemoved.class, 5, 35, draw -> new Fault.WalRemoved(draw.standby())),
    WAL_SENDER_HUNG(
            FaultArea.POSTGRES, Fault.WalSenderHung.class, 1, 20, draw -> new Fault.WalSenderHung(draw.standby())),
    REPLAY_PAUSED(FaultArea.POSTGRES, Fault.ReplayPaused.class, 5, 35, draw -> new Fault.ReplayPaused(draw.standby())),
    REWIND_FAILS(FaultArea.POSTGRES, Fault.RewindFails.class, 10, 40, draw -> new Fault.RewindFails(draw.target())),

    PROMOTED_BY_HAND(FaultArea.POSTGRES, Fault.PromotedByHand.class, draw -> new Fault.PromotedByHand(draw.standby())),

    HOST_CRASHED(FaultArea.NODE, Fault.HostCrashed.class, 15, 40, draw -> new Fault.HostCrashed(draw.target())),
    POWER_LOST(FaultArea.NODE, Fault.PowerLost.class, 15, 40, draw -> new Fault.PowerLost(draw.target())),
    DATA_LOST(FaultArea.NODE, Fault.DataLost.class, 1, 20, draw -> new Fault.DataLost(draw.target())),
    VOLUME_SWAPPED(FaultArea.NODE, Fault.VolumeSwapped.class, 5, 35, draw -> new Fault.VolumeSwapped(draw.target())),
    AGENT_KILLED(FaultArea.NODE, Fault.AgentKilled.class, draw -> new Fault.AgentKilled(draw.target())),
    AGENT_FROZEN(FaultArea.NODE, Fault.AgentFrozen.class, 5, 35, draw -> new Fault.AgentFrozen(draw.target())),
    AGENT_BROKEN(FaultArea.NODE, Fault.AgentBroken.class, 5, 35, draw -> new Fault.AgentBroken(draw.target())),
    LOGINS_BROKEN(
            FaultArea.NODE,
            Fault.LoginsBroken.class,
            5,
            35,
            draw -> new Fault.LoginsBroken(draw.target(), draw.coin())),
    DEADMAN_KILLED(FaultArea.NODE, Fault.DeadmanKilled.class, draw -> new Fault.DeadmanKilled(draw.target())),
    MACHINE_STALLED(FaultArea.NODE, Fault.MachineStalled.class, 2, 35, draw -> new Fault.MachineStalled(draw.target())),
    CLOCK_RATE(
            FaultArea.NODE,
            Fault.ClockRate.class,
            5,
            40,
            draw -> new Fault.ClockRate(draw.target(), draw.coin() ? draw.between(0.95, 1.05) : draw.between(0.5, 2))),
    CLOCK_STEPPED(
            FaultArea.ORCHESTRATOR, Fault.ClockStepped.class, draw -> new Fault.ClockStepped(draw.between(-60, 60))),

    NODE_CUT_OFF(FaultArea.NETWORK, Fault.NodeCutOff.class, 15, 40, draw -> new Fault.NodeCutOff(draw.target())),
    NODE_HALF_CUT_OFF(
            FaultArea.NETWORK,
            Fault.NodeHalfCutOff.class,
            10,
            40,
            draw -> new Fault.NodeHalfCutOff(draw.target(), draw.coin())),
    CUT_FROM_PEERS(FaultArea.NETWORK, Fault.CutFromPeers.class, 5, 35, draw -> new Fault.CutFromPeers(draw.target())),
    CUT_FROM_ETCD(FaultArea.NETWORK, Fault.CutFromEtcd.class, 10, 40, draw -> new Fault.CutFromEtcd(draw.target())),
    CUT_FROM_ORCHESTRATORS(
            FaultArea.NETWORK,
            Fault.CutFromOrchestrators.class,
            5,
            35,
            draw -> new Fault.CutFromOrchestrators(draw.target())),
    CUT_FROM_CLIENTS(
            FaultArea.NETWORK, Fault.CutFromClients.class, 5, 35, draw -> new Fault.CutFromClients(draw.target())),
    NETWORK_LOSSY(
            FaultArea.NETWORK,
            Fault.NetworkLossy.class,
            5,
            35,
            draw -> new Fault.NetworkLossy(draw.between(0.01, 0.4))),
    NETWORK_SLOW(
            FaultArea.NETWORK, Fault.NetworkSlow.class, 5, 35, draw -> new Fault.NetworkSlow(draw.between(2, 300))),

    ETCD_FROZEN(FaultArea.ETCD, Fault.EtcdFrozen.class, 2, 30, _ -> new Fault.EtcdFrozen()),
    ETCD_QUORUM_LOST(FaultArea.ETCD, Fault.EtcdQuorumLost.class, 2, 30, _ -> new Fault.EtcdQuorumLost()),
    ETCD_LEADER_CHANGED(FaultArea.ETCD, Fault.EtcdLeaderChanged.class, _ -> new Fault.EtcdLeaderChanged()),
    ETCD_AMBIGUOUS(
            FaultArea.ETCD, Fault.EtcdAmbiguous.class, 5, 35, draw -> new Fault.EtcdAmbiguous(draw.between(0.05, 0.8))),
    ETCD_WATCHES_LOST(FaultArea.ETCD, Fault.EtcdWatchesLost.class, _ -> new Fault.EtcdWatchesLost()),
    LEADER_KEY_DELETED(FaultArea.ETCD, Fault.LeaderKeyDeleted.class, _ -> new Fault.LeaderKeyDeleted()),
    LEADER_KEY_OVERWRITTEN(
            FaultArea.ETCD, Fault.LeaderKeyOverwritten.class, 2, 30, _ -> new Fault.LeaderKeyOverwritten()),
    KEYS_DELETED(FaultArea.ETCD, Fault.KeysDeleted.class, _ -> new Fault.KeysDeleted()),

    ORCHESTRATOR_CRASHED(
            FaultArea.ORCHESTRATOR, Fault.OrchestratorCrashed.class, 5, 40, _ -> new Fault.OrchestratorCrashed()),
    ORCHESTRATOR_CRASHED_AFTER_PERSIST(
            FaultArea.ORCHESTRATOR,
            Fault.OrchestratorCrashedAfterPersist.class,
            5,
            40,
            _ -> new Fault.OrchestratorCrashedAfterPersist()),
    TWO_ORCHESTRATORS(FaultArea.ORCHESTRATOR, Fault.TwoOrchestrators.class, 5, 40, _ -> new Fault.TwoOrchestrators()),
    ORCHESTRATOR_PAUSED(
            FaultArea.ORCHESTRATOR, Fault.OrchestratorPaused.class, 0.5, 5, _ -> new Fault.OrchestratorPaused()),
    SNAPSHOT_STALE(FaultArea.ORCHESTRATOR, Fault.SnapshotStale.class, _ -> new Fault.SnapshotStale()),
    JOURNAL_DOWN(FaultArea.ORCHESTRATOR, Fault.JournalDown.class, 2, 30, _ -> new Fault.JournalDown()),
    JOURNAL_SLOW(
            FaultArea.ORCHESTRATOR,
            Fault.JournalSlow.class,
            5,
            35,
            draw -> new Fault.JournalSlow(draw.between(0.1, 4))),
    JOURNAL_AMBIGUOUS(
            FaultArea.ORCHESTRATOR,
            Fault.JournalAmbiguous.class,
            5,
            35,
            draw -> new Fault.JournalAmbiguous(draw.between(0.1, 0.9))),

    SWITCHOVER(FaultArea.OPERATOR, Fault.Switchover.class, _ -> new Fault.Switchover()),
    FORCED_FAILOVER(FaultArea.OPERATOR, Fault.ForcedFailover.class, _ -> new Fault.ForcedFailover()),
    PAUSE(FaultArea.OPERATOR, Fault.Pause.class, 5, 35, _ -> new Fault.Pause()),
    RESTART(FaultArea.OPERATOR, Fault.Restart.class, draw -> new Fault.Restart(draw.target())),
    REINIT(FaultArea.OPERATOR, Fault.Reinit.class, draw -> new Fault.Reinit(draw.target())),
    PARAMETERS_CHANGED(FaultArea.OPERATOR, Fault.ParametersChanged.class, _ -> new Fault.ParametersChanged()),
    DURABILITY_CHANGED(FaultArea.OPERATOR, Fault.DurabilityChanged.class, 5, 35, _ -> new Fault.DurabilityChanged()),
    CLUSTER_PROMOTED(FaultArea.OPERATOR, Fault.ClusterPromoted.class, _ -> new Fault.ClusterPromoted()),

    UPSTREAM_CUT_OFF(FaultArea.UPSTREAM, Fault.UpstreamCutOff.class, 5, 40, _ -> new Fault.UpstreamCutOff()),
    UPSTREAM_CRASHED(FaultArea.UPSTREAM, Fault.UpstreamCrashed.class, 5, 40, _ -> new Fault.UpstreamCrashed()),
    UPSTREAM_REPLACED(
            FaultArea.UPSTREAM, Fault.UpstreamReplaced.class, draw -> new Fault.UpstreamReplaced(draw.coin())),

    ORCHESTRATORS_DOWN(
            FaultArea.ORCHESTRATOR, Fault.OrchestratorsDown.class, 5, 40, _ -> new Fault.OrchestratorsDown()),
    ORCHESTRATORS_FROZEN(
            FaultArea.ORCHESTRATOR, Fault.OrchestratorsFrozen.class, 5, 40, _ -> new Fault.OrchestratorsFrozen()),
    ORCHESTRATORS_CUT_FROM_HOSTS(
            FaultArea.ORCHESTRATOR,
            Fault.OrchestratorsCutFromHosts.class,
            5,
            40,
            _ -> new Fault.OrchestratorsCutFromHosts()),
    ORCHESTRATORS_CUT_FROM_ETCD(
            FaultArea.ORCHESTRATOR,
            Fault.OrchestratorsCutFromEtcd.class,
            5,
            40,
            _ -> new Fault.OrchestratorsCutFromEtcd()),
    ORCHESTRATORS_WITHOUT_JOURNAL(
            FaultArea.ORCHESTRATOR,
            Fault.OrchestratorsWithoutJournal.class,
            5,
            40,
            _ -> new Fault.OrchestratorsWithoutJournal()),
    ORCHESTRATORS_BACK(FaultArea.ORCHESTRATOR, Fault.OrchestratorsBack.class, _ -> new Fault.OrchestratorsBack()),
    OLD_AGENT(FaultArea.ORCHESTRATOR, Fault.OldAgent.class, 5, 40, draw -> new Fault.OldAgent(draw.target())),
    WAL_DAMAGED(FaultArea.NODE, Fault.WalDamaged.class, draw -> new Fault.WalDamaged(draw.target())),
    WAL_MISSING(FaultArea.NODE, Fault.WalMissing.class, 1, 20, draw -> new Fault.WalMissing(draw.target())),
    WAL_EMPTIED(FaultArea.NODE, Fault.WalEmptied.class, 1, 20, draw -> new Fault.WalEmptied(draw.target())),
    OLDER_COPY(FaultArea.NODE, Fault.OlderCopy.class, 1, 15, draw -> new Fault.OlderCopy(draw.target())),
    COMMAND(FaultArea.OPERATOR, Fault.Command.class, OperationPlans::anyCommand),
    STEP_FAILS(FaultArea.NODE, Fault.StepFails.class, 2, 20, draw -> new Fault.StepFails(draw.target())),
    REPLICATION_SLOW(
            FaultArea.POSTGRES,
            Fault.ReplicationSlow.class,
            5,
            35,
            draw -> new Fault.ReplicationSlow(draw.standby(), draw.between(0.2, 10))),
    COPY_BOOTS(FaultArea.NODE, Fault.CopyBoots.class, 5, 40, draw -> new Fault.CopyBoots(draw.target()));

    private static final Map<String, FaultKind> BY_WORD =
            Arrays.stream(values()).collect(Collectors.toMap(FaultKind::word, Function.identity()));

    private static final ClassValue<FaultKind> BY_TYPE = new ClassValue<>() {
        @Override
        protected FaultKind computeValue(Class<?> type) {
            return Arrays.stream(values())
                    .filter(kind -> kind.type.equals(type))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("not a fault: " + type));
        }
    };

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final FaultArea area;
    private final Class<? extends Fault> type;
    private final double leastSeconds;
    private final double mostSeconds;

    @SuppressWarnings("ImmutableEnumChecker") // a stateless function
    private final Function<FaultRandom, Fault> drawn;

    /** An instantaneous fault. */
    FaultKind(FaultArea area, Class<? extends Fault> type, Function<FaultRandom, Fault> drawn) {
        this(area, type, 0, 0, drawn);
    }

    /** A fault that lasts for a time in this range, unless it is a blip. */
    FaultKind(
            FaultArea area,
            Class<? extends Fault> type,
            double leastSeconds,
            double mostSeconds,
            Function<FaultRandom, Fault> drawn) {
        this.area = area;
        this.type = type;
        this.leastSeconds = leastSeconds;
        this.mostSeconds = mostSeconds;
        this.drawn = drawn;
    }

    static FaultKind of(Class<?> type) {
        return BY_TYPE.get(type);
    }

    /** The kind with that name. */
    public static Optional<FaultKind> of(String word) {
        return Optional.ofNullable(BY_WORD.get(word));
    }

    public static List<FaultKind> in(FaultArea area) {
        return Arrays.stream(values()).filter(kind -> kind.area == area).toList();
    }

    /** Its name in plans, reports and on the command line, such as {@code host-crashed}. */
    public String word() {
        return word;
    }

    public FaultArea area() {
        return area;
    }

    Class<? extends Fault> type() {
        return type;
    }

    /** Whether it lasts until it is ended, as opposed to being instantaneous. */
    public boolean lasts() {
        return mostSeconds > 0;
    }

    /** Whether agents have to decide in a plan with it. */
    public boolean isUnattended() {
        return Fault.Unattended.class.isAssignableFrom(type);
    }

    Fault draw(FaultRandom draw) {
        return drawn.apply(draw);
    }

    Duration drawLength(FaultRandom draw) {
        return lasts() ? draw.length(leastSeconds, mostSeconds) : Duration.ZERO;
    }
}
