package io.matriarch.protocol.state;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Membership;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The part of {@link Evolution} that concerns a change of primary. */
final class LeadershipEvolution {

    private LeadershipEvolution() {}

    static ClusterState on(ClusterState state, BootstrapStarted e) {
        return begin(state, new LeadershipChange.Bootstrap(e.operation(), e.epoch(), e.leader(), e.at()));
    }

    static ClusterState on(ClusterState state, BootstrapCompleted e) {
        return lead(state.toBuilder().system(e.system()).build(), e.epoch(), e.leader(), e.timeline(), e.at());
    }

    static ClusterState on(ClusterState state, RevocationStarted e) {
        return begin(
                state,
                new LeadershipChange.Revocation(
                        e.operation(),
                        e.epoch(),
                        e.from(),
                        e.standbys(),
                        e.recordedAt(),
                        e.failedAt(),
                        e.suspectedAt(),
                        e.candidate(),
                        e.at()));
    }

    static ClusterState on(ClusterState state, FailoverStarted e) {
        return onFailoverStarted(isUnfinished(state, e.operation()) ? finish(state) : state, e);
    }

    static ClusterState on(ClusterState state, LeaderPromoted e) {
        return isUnfinished(state, e.operation())
                ? onPromotedAgain(state, e)
                : lead(afterRestore(state, e.at()), e.epoch(), e.leader(), e.timeline(), e.at()).toBuilder()
                        .unfinished(state.change())
                        .build();
    }

    static ClusterState on(ClusterState state, FailoverCompleted e) {
        return isUnfinished(state, e.operation())
                ? finish(state)
                : lead(afterRestore(state, e.at()), e.epoch(), e.leader(), e.timeline(), e.at());
    }

    static ClusterState on(ClusterState state, FailoverAbandoned e) {
        return isUnfinished(state, e.operation())
                ? finish(state)
                : onFailoverAbandoned(IntegrityEvolution.on(state, e), e);
    }

    static ClusterState on(ClusterState state, SwitchoverStarted e) {
        return begin(
                IntegrityEvolution.on(state, e).toBuilder()
                        .rollout(rollout -> rollout.withStep(e.from(), e.operation(), e.at()))
                        .build(),
                LeadershipChange.Switchover.begun(e.operation(), e.epoch(), e.from(), e.to(), e.at()));
    }

    static ClusterState on(ClusterState state, SwitchoverPrepared e) {
        return withSwitchover(state, e.operation(), s -> s.prepared(e.at()));
    }

    static ClusterState on(ClusterState state, SwitchoverLeaderStopped e) {
        return withSwitchover(
                state, e.operation(), s -> s.stopped(new LeadershipChange.StoppedAt(e.endOfWal(), e.at())));
    }

    static ClusterState on(ClusterState state, SwitchoverCompleted e) {
        return lead(withStandbysOf(state, e.leader()), e.epoch(), e.leader(), e.timeline(), e.at());
    }

    static ClusterState on(ClusterState state, SwitchoverAbandoned e) {
        return endChange(Evolution.withFailure(state, e.operation(), e.reason()), e.operation());
    }

    static ClusterState on(ClusterState state, PromotionStarted e) {
        return begin(
                state.toBuilder().upstream(Optional.empty()).build(),
                new LeadershipChange.Failover(
                        e.operation(),
                        e.epoch(),
                        state.leader().map(Leadership::instance),
                        e.leader(),
                        e.at(),
                        e.at(),
                        e.at(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(e.from())));
    }

    /** A restore has prepared its data by then, so only the change of primary is left. */
    private static ClusterState onFailoverStarted(ClusterState state, FailoverStarted e) {
        var free = e.restored().isPresent() ? Evolution.endTask(state, e.to(), e.operation()) : state;
        return begin(
                free.toBuilder().standbys(e.standbys().orElse(StandbySet.NONE)).build(),
                new LeadershipChange.Failover(
                        e.operation(),
                        e.epoch(),
                        e.from(),
                        e.to(),
                        e.failedAt(),
                        e.suspectedAt(),
                        e.at(),
                        e.revokedAt(),
                        e.restored(),
                        e.shared(),
                        inherited(state, e),
                        e.affirmedAt()));
    }

    /**
     * The candidate's position on the old primary's timeline. If it is on a timeline of its own already, the fork point
     * is unknown.
     */
    private static Optional<Lsn> inherited(ClusterState state, FailoverStarted e) {
        if (e.restored().isPresent() || state.leader().isEmpty()) {
            return Optional.empty();
        }
        var leader = state.leader().get();
        return e.to().equals(leader.instance())
                ? e.shared().map(SharedWal::end).or(leader::begins)
                : e.candidates().stream()
                        .filter(verdict -> verdict.instance().equals(e.to()))
                        .filter(verdict -> verdict.timeline()
                                .filter(leader.timeline()::equals)
                                .isPresent())
                        .findFirst()
                        .flatMap(CandidateVerdict::received);
    }

    /** No standby can be promoted, so the old primary may be tried again although it has failed before. */
    static ClusterState on(ClusterState state, RevocationAbandoned e) {
        return state.change()
                .filter(isOperation(e.operation()))
                .map(change -> state.toBuilder()
                        .endChange()
                        .allowRetry(change.subject())
                        .build())
                .orElse(state);
    }

    private static boolean isUnfinished(ClusterState state, OperationId failover) {
        return state.leader()
                .flatMap(Leadership::unfinished)
                .filter(isOperation(failover))
                .isPresent();
    }

    /** An orchestrator and the agent that took over may both have recorded a promotion, and only one may have heard its timeline. */
    private static ClusterState onPromotedAgain(ClusterState state, LeaderPromoted e) {
        var leader = state.leader().orElseThrow();
        return e.timeline().compareTo(leader.timeline()) <= 0
                ? state
                : state.toBuilder().leader(leader.withTimeline(e.timeline())).build();
    }

    private static ClusterState finish(ClusterState state) {
        return state.toBuilder().unfinished(Optional.empty()).build();
    }

    private static ClusterState onFailoverAbandoned(ClusterState state, FailoverAbandoned e) {
        return state.change().filter(isOperation(e.operation())).isPresent()
                ? state.toBuilder().endChange().promotionFailed(e.candidate()).build()
                : state;
    }

    private static ClusterState withSwitchover(
            ClusterState state, OperationId operation, UnaryOperator<LeadershipChange.Switchover> step) {
        return state.change()
                .filter(isOperation(operation))
                .map(change -> switch (change) {
                    case LeadershipChange.Switchover s ->
                        state.toBuilder().begin(step.apply(s)).build();
                    case LeadershipChange.Bootstrap b -> state;
                    case LeadershipChange.Revocation r -> state;
                    case LeadershipChange.Failover f -> state;
                })
                .orElse(state);
    }

    private static ClusterState withStandbysOf(ClusterState state, InstanceId next) {
        return state.isQuorum() && state.leader().isPresent()
                ? state.toBuilder()
                        .standbys(Zones.of(state)
                                .afterSwitchover(state.leader().get().instance(), next))
                        .build()
                : state;
    }

    private static ClusterState begin(ClusterState state, LeadershipChange change) {
        return state.toBuilder().begin(change).build();
    }

    private static ClusterState lead(
            ClusterState state, Epoch epoch, InstanceId leader, Timeline timeline, Instant at) {
        var next = state.toBuilder()
                .endChange()
                .endSuspicion()
                .epoch(epoch)
                .leader(new Leadership(
                        leader, epoch, timeline, at, state.change().flatMap(LeadershipChange::inherited)))
                .with(leader, instance -> instance.become(Membership.JOINED, at));
        state.leader()
                .map(Leadership::instance)
                .filter(old -> !old.equals(leader))
                .ifPresent(old -> next.with(old, instance -> instance.become(Membership.LOST, at)));
        return next.build();
    }

    /** Only the new primary has the restored data, so the others are no candidates until they have rejoined. */
    private static ClusterState afterRestore(ClusterState state, Instant at) {
        var restored = state.change()
                .filter(change -> change instanceof LeadershipChange.Failover failover
                        && failover.restored().isPresent())
                .isPresent();
        var next = state.toBuilder();
        if (restored) {
            state.instances().keySet().forEach(id -> next.with(id, instance -> instance.become(Membership.LOST, at)));
        }
        return next.build();
    }

    private static ClusterState endChange(ClusterState state, OperationId operation) {
        return state.change().filter(isOperation(operation)).isPresent()
                ? state.toBuilder().endChange().build()
                : state;
    }

    private static Predicate<LeadershipChange> isOperation(OperationId operation) {
        return change -> change.operation().equals(operation);
    }
}
