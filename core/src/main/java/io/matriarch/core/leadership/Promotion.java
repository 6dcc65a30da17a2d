package io.matriarch.core.leadership;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.failover.CandidateRanking;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Promotes a standby cluster once it is declared without an upstream. Only this event makes a member writable. The
 * standby leader is promoted if it is healthy. One that is unreachable may renew its lease for ever, so another member
 * is promoted in its place; that needs no fencing, because a standby leader accepts no writes.
 */
public final class Promotion {
    /** The longest attempt, in promotion timeouts. */
    private static final int LONGEST_ATTEMPT = 30;

    private Promotion() {}

    public static Optional<PromotionStarted> event(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var isWanted = state.isStandby()
                && state.settings().databaseSettings().upstream().isEmpty();
        if (!isWanted || state.change().isPresent() || observed.key() instanceof LeaderKey.Unknown) {
            return Optional.empty();
        }
        return state.leader().flatMap(leader -> {
            var isHealthy = observed.node(leader.instance()).isAttached()
                    && LeaderCondition.of(state, leader, observed, Timings.of(state.settings()), now)
                            instanceof LeaderCondition.Healthy;
            var member = isLost(state, observed, leader.instance(), now)
                    ? substitute(state, observed, leader.instance(), now)
                    : Optional.of(leader.instance()).filter(_ -> isHealthy);
            return member.map(chosen -> new PromotionStarted(
                    context.ids().next(),
                    observed.nextAfter(state.epoch()),
                    chosen,
                    state.upstream().orElseThrow(),
                    "pg_upstream was removed from the inventory"
                            + (isHealthy ? "" : ", and %s is unreachable".formatted(leader.instance())),
                    now));
        });
    }

    /**
     * The same operation goes on with another member, if the one that was to be promoted has become unreachable or has
     * failed.
     *
     * @param failure why that one has failed
     */
    public static Optional<PromotionStarted> retry(
            ClusterState state,
            Observations observed,
            LeadershipChange.Failover change,
            Optional<String> failure,
            Instant now) {
        if (change.upstream().isEmpty()) {
            return Optional.empty();
        }
        var why = isLost(state, observed, change.to(), now)
                ? Optional.of("%s is unreachable and has not been promoted".formatted(change.to()))
                : failure.filter(
                        _ -> outlastsItsTimeout(state, observed, change) && hasAttemptExpired(state, change, now));
        return why.flatMap(reason -> substitute(state, observed, change.to(), change.startedAt())
                .map(chosen -> new PromotionStarted(
                        change.operation(),
                        observed.nextAfter(state.epoch()),
                        chosen,
                        change.upstream().get(),
                        reason,
                        now)));
    }

    /** Each attempt spends an epoch and a timeline number, so each lasts longer than the one before. */
    private static boolean hasAttemptExpired(ClusterState state, LeadershipChange.Failover change, Instant now) {
        var attempts =
                change.epoch().value() - state.leader().orElseThrow().epoch().value();
        return !now.isBefore(change.startedAt()
                .plus(Timings.of(state.settings()).promotion().multipliedBy(Math.min(attempts, LONGEST_ATTEMPT))));
    }

    /** Whether an abort would leave writes waiting for the standby leader. The operation goes on then, so that any member that returns is promoted. */
    public static boolean outlastsItsTimeout(
            ClusterState state, Observations observed, LeadershipChange.Failover change) {
        return change.upstream().isPresent()
                && state.leader()
                        .filter(leader -> !hasBegun(leader, observed)
                                && !observed.node(leader.instance()).isAttached())
                        .isPresent();
    }

    private static boolean isLost(ClusterState state, Observations observed, InstanceId member, Instant now) {
        var timings = Timings.of(state.settings());
        var node = observed.node(member);
        return !node.isAttached()
                && !now.isBefore(node.contact().since().plus(timings.silence()))
                && !now.isBefore(observed.startedAt().plus(timings.promotion()));
    }

    /** A better member that has returned since {@code wanted} is tried, or else the next in the order of their WAL, while etcd shows that no promotion has begun. */
    private static Optional<InstanceId> substitute(
            ClusterState state, Observations observed, InstanceId wanted, Instant triedSince) {
        var leader = state.leader().orElseThrow();
        if (state.paused() || observed.key() instanceof LeaderKey.Unknown || hasBegun(leader, observed)) {
            return Optional.empty();
        }
        var bar = new CandidateRanking.Requirements(
                observed.node(wanted).contact().since(),
                FailoverPolicy.lastKnownEnd(state, observed),
                Long.MAX_VALUE,
                false,
                false);
        var order = bestFirst(CandidateRanking.of(state, leader, observed, bar));
        return order.isEmpty()
                ? Optional.empty()
                : order.stream()
                        .takeWhile(id -> !id.equals(wanted))
                        .filter(id -> order.contains(wanted)
                                && observed.node(id).contact().since().isAfter(triedSince))
                        .findFirst()
                        .or(() -> Optional.of(order.get((order.indexOf(wanted) + 1) % order.size())))
                        .filter(next -> !next.equals(wanted));
    }

    private static List<InstanceId> bestFirst(CandidateRanking ranking) {
        var order = new ArrayList<InstanceId>();
        var left = new ArrayList<>(ranking.verdicts());
        var best = ranking.best();
        while (best.isPresent()) {
            order.add(best.get().instance());
            left.remove(best.get());
            best = new CandidateRanking(left, ranking.lastResorts()).best();
        }
        return order;
    }

    private static boolean hasBegun(Leadership leader, Observations observed) {
        return leader.epoch().isBefore(observed.recordedEpoch());
    }

    /** The standby leader's epoch, where {@code change} promotes another member in its place. */
    public static Optional<Epoch> replacedEpoch(ClusterState state, LeadershipChange.Failover change) {
        return state.leader()
                .filter(leader ->
                        change.upstream().isPresent() && !leader.instance().equals(change.to()))
                .map(Leadership::epoch);
    }

    /** Why a substitute will never get the leader key. */
    public static Optional<String> overtaken(
            ClusterState state, Observations observed, LeadershipChange.Failover change) {
        return replacedEpoch(state, change)
                .filter(standby -> standby.isBefore(observed.recordedEpoch())
                        && observed.recordedEpoch().isBefore(change.epoch()))
                .map(_ -> "the promotion of another member has begun in epoch " + observed.recordedEpoch());
    }
}
