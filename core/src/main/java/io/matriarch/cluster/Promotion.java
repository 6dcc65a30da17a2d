package io.matriarch.cluster;

import io.matriarch.failover.CandidateRanking;
import io.matriarch.failover.FailoverPolicy;
import io.matriarch.failover.LeaderCondition;
import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.event.PromotionStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;

/**
 * When a standby cluster comes to accept writes of its own: once it is declared without an upstream. Nothing but this event makes a member
 * writable. The standby leader is promoted if it is healthy. One that is unreachable may renew its lease for ever, so another member is
 * promoted in its place; that needs no fencing, because a standby leader accepts no writes.
 */
final class Promotion {
    private Promotion() {}

    static Optional<PromotionStarted> event(ClusterState state, Observations seen, Instant now, IdGenerator ids) {
        var isWanted = state.isStandby() && state.settings().inside().upstream().isEmpty();
        if (!isWanted || state.change().isPresent() || seen.key() instanceof LeaderKey.Unknown) {
            return Optional.empty();
        }
        return state.leader().flatMap(leader -> {
            var isHealthy = seen.node(leader.instance()).isAttached()
                    && LeaderCondition.of(state, leader, seen, Timings.of(state.settings()), now)
                            instanceof LeaderCondition.Well;
            return (isHealthy ? Optional.of(leader.instance()) : substitute(state, seen, leader.instance(), now))
                    .map(chosen -> new PromotionStarted(
                            ids.next(),
                            seen.nextAfter(state.epoch()),
                            chosen,
                            state.upstream().orElseThrow(),
                            "pg_upstream was removed from the inventory"
                                    + (isHealthy ? "" : ", and %s is unreachable".formatted(leader.instance())),
                            now));
        });
    }

    /** The same operation goes on with another member, if the one that was to be promoted has become unreachable. */
    static Optional<PromotionStarted> again(
            ClusterState state, Observations seen, LeadershipChange.Failover change, Instant now) {
        return change.upstream()
                .flatMap(upstream -> substitute(state, seen, change.to(), now)
                        .map(chosen -> new PromotionStarted(
                                change.operation(),
                                seen.nextAfter(state.epoch()),
                                chosen,
                                upstream,
                                "%s is unreachable and has not been promoted".formatted(change.to()),
                                now)));
    }

    /** Whether an abort would leave writes waiting for the standby leader. The operation goes on then, so that any member that returns is promoted. */
    static boolean outlastsItsTimeout(ClusterState state, Observations seen, LeadershipChange.Failover change) {
        return change.upstream().isPresent()
                && state.leader()
                        .filter(leader -> !hasBegun(leader, seen)
                                && !seen.node(leader.instance()).isAttached())
                        .isPresent();
    }

    /** The member with the most WAL, once {@code wanted} has been unreachable for long and while etcd shows that no promotion has begun. */
    private static Optional<InstanceId> substitute(
            ClusterState state, Observations seen, InstanceId wanted, Instant now) {
        var timings = Timings.of(state.settings());
        var leader = state.leader().orElseThrow();
        var node = seen.node(wanted);
        var isLost = !node.isAttached()
                && !now.isBefore(node.contact().since().plus(timings.silence()))
                && !now.isBefore(seen.startedAt().plus(timings.promotion()));
        if (!isLost || state.paused() || seen.key() instanceof LeaderKey.Unknown || hasBegun(leader, seen)) {
            return Optional.empty();
        }
        var bar = new CandidateRanking.Bar(
                node.contact().since(), FailoverPolicy.lastKnownEnd(state, seen), Long.MAX_VALUE, false, false);
        return CandidateRanking.of(state, leader, seen, bar).best().map(CandidateVerdict::instance);
    }

    private static boolean hasBegun(Leadership leader, Observations seen) {
        return leader.epoch().isBefore(seen.recordedEpoch());
    }

    /** The leader then needs a new epoch to accept writes: in its own it was a standby leader, whose key another member may take at any time. */
    static boolean wasAborted(ClusterState state) {
        return !state.isStandby()
                && state.change().isEmpty()
                && state.leader()
                        .filter(leader -> leader.epoch().isBefore(state.epoch()))
                        .isPresent()
                && state.givenUp()
                        .filter(wal -> !wal.equals(wal.withoutOpenRanges()))
                        .isPresent();
    }

    /** The standby leader's epoch, where {@code change} promotes another member in its place. */
    static Optional<Epoch> replacedEpoch(ClusterState state, LeadershipChange.Failover change) {
        return state.leader()
                .filter(leader ->
                        change.upstream().isPresent() && !leader.instance().equals(change.to()))
                .map(Leadership::epoch);
    }

    /** Why a substitute will never get the leader key. */
    static Optional<String> overtaken(ClusterState state, Observations seen, LeadershipChange.Failover change) {
        return replacedEpoch(state, change)
                .filter(standby -> standby.isBefore(seen.recordedEpoch())
                        && seen.recordedEpoch().isBefore(change.epoch()))
                .map(_ -> "the promotion of another member has begun in epoch " + seen.recordedEpoch());
    }
}
