package io.matriarch.simulator.invariant.internal.failover;

import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.CommandGiven;
import io.matriarch.simulator.history.Happening.StandbysRecorded;
import io.matriarch.simulator.history.Happening.WriteAcknowledged;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Declared;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * After {@code pg_rto} without a new fault, clients can write again if an instance was eligible all that time, however
 * many faults there were. Eligible means an unaffected standby with enough WAL, or the recovered old primary; in quorum
 * mode all standbys have to be. For a standby cluster this applies from its promotion on. Not checked during faults of
 * etcd, the orchestrators, their journal, the whole network or the clients' path.
 */
public final class WhoCanLeadLeads implements Checker {

    /** The time that a standby needs to stream again after a fault, including a clone. */
    private static final long RECOVERY_NANOS = Duration.ofSeconds(20).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final long rtoNanos;
    private @Nullable StandbyRecord record;
    private boolean written;
    private long acknowledgedNanos;
    private long judgedNanos;

    public WhoCanLeadLeads(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        // A shorter pg_rto is promised only for single faults: replacing an orchestrator does not scale with it.
        this.rtoNanos = Math.max(rto.toNanos(), Bounds.USUAL.rto().toNanos());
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
        if (happening instanceof CommandGiven(ClusterCommand.Apply(var spec))
                && scene.outside().isPresent()) {
            written = spec.settings().inside().upstream().isEmpty();
            acknowledgedNanos = atNanos;
        }
        written |= happening instanceof WriteAcknowledged;
        if (happening instanceof StandbysRecorded recorded) {
            record = recorded.record();
        }
        if (happening instanceof WriteAcknowledged || !scene.isBuilt()) {
            acknowledgedNanos = atNanos;
        } else if (written && atNanos - Math.max(acknowledgedNanos, judgedNanos) > rtoNanos) {
            var stirred = scene.troubles().lastStirNanos();
            judgedNanos = Math.max(judgedNanos, stirred);
            if (atNanos - judgedNanos > rtoNanos) {
                judgedNanos = atNanos;
                judge(atNanos);
            }
        }
    }

    private void judge(long atNanos) {
        var state = scene.journal().orElseThrow();
        var leader = state.leader();
        if (scene.troubles().all().stream().anyMatch(trouble -> trouble.fault() instanceof Fault.Command)) {
            // Operations suspend failover; their trials check O3 instead.
            return;
        }
        if (leader.isEmpty()
                || (state.isQuorum() && mayHaveWaitedForNobody(leader.get()))
                || scene.troubles().felt(atNanos, rtoNanos).stream().anyMatch(trouble -> holdsUp(scene, trouble))) {
            return;
        }
        var others = state.instances().values().stream()
                .filter(instance -> !instance.id().equals(leader.get().instance()))
                .toList();
        var heirs = others.stream()
                .filter(instance -> couldLead(atNanos, state, leader.get(), instance))
                .map(InstanceState::id)
                .toList();
        var heir = state.isQuorum()
                ? heirs.stream().filter(_ -> heirs.size() == others.size()).findFirst()
                : heirs.stream()
                        .findFirst()
                        .or(() -> again(atNanos, leader.get().instance()));
        if (heir.isPresent()) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "no write has succeeded for %d s and no new fault has occurred for %d s, although %s is eligible for promotion"
                            .formatted(
                                    (atNanos - acknowledgedNanos) / 1_000_000_000,
                                    rtoNanos / 1_000_000_000,
                                    heir.get()));
        }
    }

    /** Then only the primary is known to have every commit, and an operator has to accept the loss. */
    private boolean mayHaveWaitedForNobody(Leadership leader) {
        return record == null
                || record.epoch().isBefore(leader.epoch())
                || record.inForce().contains(StandbySet.NONE);
    }

    /** The old primary, if it has recovered. */
    private Optional<InstanceId> again(long atNanos, InstanceId leader) {
        return scene.troubles().felt(atNanos, rtoNanos).stream().anyMatch(trouble -> trouble.hits(leader))
                ? Optional.empty()
                : Optional.of(leader);
    }

    private boolean couldLead(long atNanos, ClusterState state, Leadership leader, InstanceState instance) {
        return Declared.toLead(instance.spec())
                && instance.membership() == Membership.JOINED
                && instance.task().isEmpty()
                && scene.troubles().felt(atNanos, rtoNanos + RECOVERY_NANOS).stream()
                        .noneMatch(trouble -> trouble.hits(instance.id()))
                && scene.hearsay().orchestratorsOf("").stream()
                        .anyMatch(orchestrator -> Optional.ofNullable(scene.hearsay()
                                        .known(orchestrator, atNanos)
                                        .get(instance.id()))
                                .map(word -> word.report().postgres())
                                .filter(server -> hasEnough(server, orchestrator, state, leader))
                                .isPresent());
    }

    private boolean hasEnough(PostgresReport server, String orchestrator, ClusterState state, Leadership leader) {
        return server.state() == ServerState.RUNNING
                && server.role().filter(ServerRole.STANDBY::equals).isPresent()
                && server.timeline().filter(leader.timeline()::equals).isPresent()
                && mostKnown(orchestrator, state).bytesAheadOf(server.position().orElse(Lsn.ZERO))
                        <= state.settings().rpoBytes();
    }

    private Lsn mostKnown(String orchestrator, ClusterState state) {
        return state.instances().keySet().stream()
                .map(id -> lastEnd(orchestrator, id))
                .reduce(Lsn.ZERO, Lsn::max);
    }

    private Lsn lastEnd(String orchestrator, InstanceId id) {
        return scene.hearsay().lastEnd(orchestrator, id);
    }

    /** Whether the fault may prevent a promotion, or the detection of a failure. */
    public static boolean holdsUp(Scene scene, Trouble trouble) {
        return switch (trouble.fault()) {

            // A standby leader that no orchestrator reaches cannot learn of a new upstream.
            case Fault.CutFromOrchestrators _ ->
                scene.outside().isPresent()
                        && scene.holder().filter(trouble::hits).isPresent();
            case Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdAmbiguous _,
                    Fault.CutFromClients _,
                    Fault.NetworkLossy _,
                    Fault.NetworkSlow _,
                    Fault.OrchestratorCrashed _,
                    Fault.OrchestratorCrashedAfterPersist _,
                    Fault.TwoOrchestrators _,
                    Fault.OrchestratorPaused _,
                    Fault.Unattended _,
                    Fault.JournalDown _,
                    Fault.JournalSlow _,
                    Fault.JournalAmbiguous _,
                    Fault.ClockStepped _,
                    // Only the last primary may take the key back, since it may still accept writes.
                    Fault.LeaderKeyOverwritten _,
                    // A reachable host has to be fenced first.
                    Fault.LoginsBroken _,
                    Fault.Pause _ -> true;
            case Fault.OnNodes _,
                    Fault.EtcdLeaderChanged _,
                    Fault.EtcdWatchesLost _,
                    Fault.LeaderKeyDeleted _,
                    Fault.KeysDeleted _,
                    Fault.SnapshotStale _,
                    Fault.Switchover _,
                    Fault.ForcedFailover _,
                    Fault.ParametersChanged _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.Command _,
                    Fault.OnUpstream _ -> false;
        };
    }
}
