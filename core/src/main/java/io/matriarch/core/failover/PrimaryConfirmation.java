package io.matriarch.core.failover;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Starts a new epoch without ranking candidates: for the instance that already holds the leader key, or for the current
 * primary after an aborted change.
 */
final class PrimaryConfirmation {

    private final ClusterState state;
    private final Leadership leader;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;

    PrimaryConfirmation(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        this.state = state;
        this.leader = leader;
        this.observed = observed;
        this.timings = timings;
        this.now = now;
    }

    /** The holder of the leader key may have accepted writes, whatever the old primary reported last. */
    Optional<Assessment> ofKeyHolder(LeaderCondition condition) {
        return successor()
                .filter(holder -> !observed.reportsNoWrites(holder, timings.silence(), now))
                .map(holder -> confirm(holder, condition))
                .or(() -> successor()
                        .filter(this::mayBePromoting)
                        .map(holder -> new Assessment.Wait(
                                FailoverRule.ASKING,
                                "%s has just acquired the leader key and may be promoted".formatted(holder),
                                List.of(),
                                new TreeSet<>(List.of(Assessment.Need.FRESH_REPORTS)))));
    }

    /** A server reports as a standby until its promotion ends. In quorum mode it could acknowledge nothing once its standbys have moved on. */
    private boolean mayBePromoting(InstanceId holder) {
        var node = observed.node(holder);
        return !state.isQuorum()
                && node.isRunningStandby()
                && node.currentReport()
                        .filter(word -> word.heldEpoch().equals(Optional.of(word.accepted())))
                        .isPresent()
                && now.isBefore(observed.keySince().plus(timings.silence()));
    }

    /** A candidate that acquired the leader key after its failover was aborted. */
    Optional<InstanceId> successor() {
        return laterKeyHolder(state, observed).filter(holder -> !holder.equals(leader.instance()));
    }

    static boolean followsAbortedPromotion(ClusterState state) {
        return !state.isStandby()
                && state.change().isEmpty()
                && state.leader()
                        .filter(leader -> leader.epoch().isBefore(state.epoch()))
                        .isPresent()
                && state.givenUp()
                        .filter(wal -> !wal.equals(wal.withoutOpenRanges()))
                        .isPresent();
    }

    /** The holder of the leader key in an epoch after the primary's. */
    static Optional<InstanceId> laterKeyHolder(ClusterState state, Observations observed) {
        return switch (observed.key()) {
            case LeaderKey.Held held
            when state.leader()
                    .filter(leader -> leader.epoch().isBefore(held.epoch()))
                    .isPresent() ->
                state.instances().keySet().stream()
                        .filter(id -> id.value().equals(held.holder()))
                        .findFirst();
            case LeaderKey.Held _, LeaderKey.Absent _, LeaderKey.Unknown _ -> Optional.empty();
        };
    }

    private Assessment confirm(InstanceId holder, LeaderCondition condition) {
        var node = observed.node(holder);
        var verdict = new CandidateVerdict(
                holder,
                Verdict.CHOSEN,
                "holds the leader key",
                node.readable(),
                node.postgres().flatMap(PostgresReport::timeline),
                Optional.empty());
        return new Assessment.Promote(
                holder,
                "%s acquired the leader key after its failover was aborted, and may have accepted writes"
                        .formatted(holder),
                LeaderEvidence.of(leader, condition, observed, now),
                List.of(verdict),
                standbysUnder(holder),
                syncSetRevision());
    }

    /** The current primary stays primary in the next epoch. */
    Assessment ofPrimary(List<Evidence> evidence, CandidateRanking others, String why) {
        var verdicts = new ArrayList<>(others.verdicts());
        var node = observed.node(leader.instance());
        verdicts.add(new CandidateVerdict(
                leader.instance(),
                Verdict.CHOSEN,
                why,
                node.position(),
                Optional.of(PrimaryTimeline.applyTo(leader, state, observed).timeline()),
                Optional.of(0L)));
        return new Assessment.Promote(
                leader.instance(),
                "the current leader is confirmed in a new epoch: " + why,
                evidence,
                verdicts,
                standbysUnder(leader.instance()),
                syncSetRevision());
    }

    /** After an aborted change its agent has accepted a higher epoch, and it needs a new one to go on. */
    boolean isInCurrentEpoch() {
        return leader.epoch().equals(state.epoch());
    }

    /**
     * Whether a healthy primary stays in its own epoch for now. It could not acquire the leader key for the next, and
     * would stop accepting writes. No member has received the aborted change, so none needs the next epoch.
     */
    boolean awaitsEtcd() {
        var mayLackEtcd = !observed.isHeldBy(leader.instance())
                || observed.node(leader.instance())
                        .currentReport()
                        .flatMap(AgentReport::appeal)
                        .filter(appeal -> !appeal.withdrawn())
                        .isPresent();
        return mayLackEtcd
                && !state.isStandby()
                && !followsAbortedPromotion(state)
                && !leader.epoch().isBefore(observed.recordedEpoch())
                && state.instances().keySet().stream()
                        .flatMap(id -> observed.node(id).report().stream())
                        .noneMatch(report -> leader.epoch().isBefore(report.accepted()));
    }

    private Optional<StandbySet> standbysUnder(InstanceId next) {
        return state.isQuorum() ? Optional.of(state.standbysAfterPromotionOf(next)) : Optional.empty();
    }

    /**
     * In quorum mode the next primary gets the leader key only if the synchronous set in etcd is still at this
     * revision.
     */
    private Optional<Long> syncSetRevision() {
        return state.isQuorum() ? observed.key().standbys().map(StoredStandbys::revision) : Optional.empty();
    }
}
