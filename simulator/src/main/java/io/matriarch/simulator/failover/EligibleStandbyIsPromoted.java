package io.matriarch.simulator.failover;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.CommandGiven;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * After {@code pg_rto} without a new fault, clients can write again if an instance was eligible all that time, however
 * many faults there were. Eligible means an unaffected standby with enough WAL, or the recovered old primary; in quorum
 * mode all standbys have to be. For a standby cluster this applies from its promotion on. Not checked during faults of
 * etcd, the orchestrators, their journal, the whole network or the clients' path.
 */
public final class EligibleStandbyIsPromoted implements Checker {

    /** The time that a standby needs to stream again after a fault, including a clone. */
    private static final long RECOVERY_NANOS = Duration.ofSeconds(20).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final long rtoNanos;
    private @Nullable StandbyRecord record;
    private boolean written;
    private long acknowledgedNanos;
    private long judgedNanos;

    public EligibleStandbyIsPromoted(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        // A shorter pg_rto is promised only for single faults: replacing an orchestrator does not scale with it.
        this.rtoNanos = Math.max(rto.toNanos(), Bounds.DEFAULT.rto().toNanos());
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
        if (traceEvent instanceof CommandGiven(ClusterCommand.Apply(var spec))
                && observed.externalUpstream().isPresent()) {
            written = spec.settings().databaseSettings().upstream().isEmpty();
            acknowledgedNanos = atNanos;
        }
        written |= traceEvent instanceof WriteAcknowledged;
        if (traceEvent instanceof StandbysRecorded recorded) {
            record = recorded.record();
        }
        if (traceEvent instanceof WriteAcknowledged || !observed.isBuilt()) {
            acknowledgedNanos = atNanos;
        } else if (written && atNanos - Math.max(acknowledgedNanos, judgedNanos) > rtoNanos) {
            var stirred = observed.faults().lastDisturbanceNanos();
            judgedNanos = Math.max(judgedNanos, stirred);
            if (atNanos - judgedNanos > rtoNanos) {
                judgedNanos = atNanos;
                judge(atNanos);
            }
        }
    }

    private void judge(long atNanos) {
        var state = observed.journal().orElseThrow();
        var leader = state.leader();
        if (observed.faults().all().stream().anyMatch(injected -> injected.fault() instanceof Fault.Command)) {
            // Operations suspend failover; their trials check O3 instead.
            return;
        }
        if (leader.isEmpty()
                || (state.isQuorum() && mayHaveCommittedAlone(leader.get()))
                || observed.faults().active(atNanos, rtoNanos).stream()
                        .anyMatch(injected -> blocksFailover(observed, injected))) {
            return;
        }
        var others = state.instances().values().stream()
                .filter(instance -> !instance.id().equals(leader.get().instance()))
                .toList();
        var successors = others.stream()
                .filter(instance -> couldLead(atNanos, state, leader.get(), instance))
                .map(InstanceState::id)
                .toList();
        var successor = state.isQuorum()
                ? successors.stream()
                        .filter(_ -> successors.size() == others.size())
                        .findFirst()
                : successors.stream()
                        .findFirst()
                        .or(() -> again(atNanos, leader.get().instance()));
        if (successor.isPresent()) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "no write has succeeded for %d s and no new fault has occurred for %d s, although %s is eligible for promotion"
                            .formatted(
                                    (atNanos - acknowledgedNanos) / 1_000_000_000,
                                    rtoNanos / 1_000_000_000,
                                    successor.get()));
        }
    }

    /** Then only the primary is known to have every commit, and an operator has to accept the loss. */
    private boolean mayHaveCommittedAlone(Leadership leader) {
        return record == null
                || record.epoch().isBefore(leader.epoch())
                || record.inForce().contains(StandbySet.NONE);
    }

    /** The old primary, if it has recovered. */
    private Optional<InstanceId> again(long atNanos, InstanceId leader) {
        return observed.faults().active(atNanos, rtoNanos).stream().anyMatch(injected -> injected.hits(leader))
                ? Optional.empty()
                : Optional.of(leader);
    }

    private boolean couldLead(long atNanos, ClusterState state, Leadership leader, InstanceState instance) {
        return Declared.mayBePromoted(instance.spec())
                && instance.membership() == Membership.JOINED
                && instance.task().isEmpty()
                && observed.faults().active(atNanos, rtoNanos + RECOVERY_NANOS).stream()
                        .noneMatch(injected -> injected.hits(instance.id()))
                && observed.receivedReports().orchestratorsOf("").stream()
                        .anyMatch(orchestrator -> Optional.ofNullable(observed.receivedReports()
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
        return observed.receivedReports().lastEnd(orchestrator, id);
    }

    /** Whether the fault may prevent a promotion, or the detection of a failure. */
    public static boolean blocksFailover(ObservedState observed, InjectedFault injected) {
        return switch (injected.fault()) {

            // A standby leader that no orchestrator reaches cannot learn of a new upstream.
            case Fault.CutFromOrchestrators _ ->
                observed.externalUpstream().isPresent()
                        && observed.holder().filter(injected::hits).isPresent();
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
