package io.matriarch.core.host;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.HostEligibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Whether a cluster can do without the host of {@code member} now. */
record HostDependency(DecisionContext context, InstanceState member) {

    /** Empty if it can. */
    Optional<String> obstacle() {
        var state = context.state();
        if (!ClusterCondition.hasStablePrimary(state)) {
            return Optional.of(state.name() + " has no healthy primary");
        }
        if (!member.integrityOrNone().jobs().isEmpty()) {
            return Optional.of(member.id() + " has a check, a drill or a branch");
        }
        var standbys = new ArrayList<>(context.members(this::staysAndStreams));
        var primary = state.leader().orElseThrow().instance();
        if (primary.equals(member.id())) {
            var successor = standbys.stream().filter(this::isPromotable).findFirst();
            if (successor.isEmpty()) {
                return Optional.of("no standby can take over from " + member.id());
            }
            primary = successor.get();
            standbys.remove(primary);
        }
        var isLastSynchronous = state.isQuorum()
                && member.spec().mayBeSynchronous()
                && !NeededStandbys.areEnough(state, primary, standbys);
        if (isLastSynchronous && !NeededStandbys.areOptional(state)) {
            return Optional.of("without %s, commits of %s would wait".formatted(member.id(), state.name()));
        }
        var leavesNoSuccessor = isLastSynchronous || standbys.stream().noneMatch(this::isPromotable);
        return Optional.of("without %s, %s could not fail over".formatted(member.id(), state.name()))
                .filter(_ -> member.spec().mayBePromoted() && leavesNoSuccessor);
    }

    /** Whether the primary is going to commit alone, because no standby can take its place in the synchronous set. */
    boolean leavesPrimaryAlone() {
        var state = context.state();
        return NeededStandbys.areOptional(state)
                && !NeededStandbys.areEnough(
                        state, state.leader().orElseThrow().instance(), context.members(this::staysAndStreams));
    }

    /** Whether the primary may still wait for it, or a failover may need its WAL. */
    boolean isSynchronous() {
        var state = context.state();
        return state.isQuorum()
                && (state.standbys().standbys().contains(member.id())
                        || state.leader()
                                .flatMap(leader -> context.observed().standbysOf(leader.epoch()))
                                .filter(stored -> stored.record().inForce().equals(List.of(state.standbys())))
                                .isEmpty());
    }

    /** Whether its cluster declares no other member that could be primary. */
    boolean isIrreplaceable() {
        return context.state().instances().values().stream()
                .noneMatch(
                        other -> !other.id().equals(member.id()) && other.spec().mayBePromoted());
    }

    private boolean staysAndStreams(InstanceId id) {
        var other = context.state().instance(id).orElseThrow();
        return !id.equals(member.id())
                && other.membership() == Membership.JOINED
                && other.task().isEmpty()
                && !other.hostOrNone().phase().isOutOfService()
                && Streaming.isConfirmed(context.state(), context.observed(), id);
    }

    private boolean isPromotable(InstanceId id) {
        var node = context.observed().node(id);
        return HostEligibility.of(context.state(), id).asSynchronous().mayBePromoted()
                && node.storage().damage().isEmpty()
                && node.currentReport().filter(AgentReport::cannotBePromoted).isEmpty();
    }
}
