package io.matriarch.core.failover;

import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Builds {@link FailoverStarted}, with one method for each cause of a failover. No other class constructs that event, so what a decision
 * records (epoch, timestamps, synchronous standby set, possible data loss) is defined here. The caller has checked that the failover is allowed.
 */
public final class FailoverDecision {

    private final ClusterState state;
    private final Observations observed;
    private final Instant now;

    public FailoverDecision(ClusterState state, Observations observed, Instant now) {
        this.state = state;
        this.observed = observed;
        this.now = now;
    }

    /** The policy has chosen a candidate. {@code state} has to include the suspicion that led to it. */
    public FailoverStarted automatic(OperationId operation, Assessment.Promote choice) {
        return LossBound.stated(
                state,
                observed,
                started(newEpoch(operation), choice, Optional.empty()).affirmedAt(observed.affirmedAt()));
    }

    /** Quorum mode: enough standbys have detached from the primary, and {@code candidate} has every acknowledged commit. */
    public FailoverStarted afterDetach(
            LeadershipChange.Revocation change, DetachedStandbys detached, InstanceId candidate) {
        var reason = detached.isEndOfWalKnown(change.standbys())
                ? "%s has stopped, and the candidate has every commit that it acknowledged"
                : "%s is fenced because enough synchronous standbys have detached, and the candidate has every acknowledged commit";
        var passedOver = change.candidate()
                .filter(named -> !named.equals(candidate))
                .map("; %s was named, but may lack a commit or cannot be promoted"::formatted)
                .orElse("");
        var choice = new Assessment.Promote(
                candidate,
                LeaderEvidence.withCause(reason.formatted(change.from()), observed.node(change.from())) + passedOver,
                detached.evidence(now),
                detached.verdicts(candidate),
                Optional.of(detached.standbysOf(candidate)),
                Optional.of(change.recordedAt()));
        var origin = new Origin(
                change.operation(),
                change.epoch(),
                Optional.of(change.from()),
                change.failedAt(),
                change.suspectedAt());
        return started(origin, choice, Optional.empty())
                .withSharedWal(detached.sharedBy(candidate))
                .losing(PossibleLoss.NONE);
    }

    /** An operator has requested a failover. */
    public FailoverStarted manual(
            OperationId operation,
            InstanceId candidate,
            CandidateRanking ranking,
            String reason,
            List<Evidence> evidence) {
        var choice = new Assessment.Promote(
                candidate, reason, evidence, ranking.choosing(candidate), standbysUnder(candidate), Optional.empty());
        return LossBound.stated(state, observed, started(newEpoch(operation), choice, Optional.empty()));
    }

    /** An operator states that the primary is off. The best of {@code ranking} is promoted, and nothing bounds what it lacks. */
    public FailoverStarted unfenced(
            OperationId operation, CandidateRanking ranking, StandbySet standbys, String reason) {
        var best = ranking.best().orElseThrow();
        var choice = new Assessment.Promote(
                best.instance(),
                reason,
                List.of(LeaderEvidence.leaderKey(observed, now), new Evidence.OrderedByOperator(true, now)),
                ranking.choosing(best.instance()),
                Optional.of(standbys).filter(_ -> state.isQuorum()),
                Optional.empty());
        return started(newEpoch(operation), choice, Optional.empty())
                .losing(new PossibleLoss(best.lagBytes().orElse(0L), Optional.empty()));
    }

    /**
     * Quorum mode: an operator accepts that the primary continues in a new epoch, in which its commits wait for no
     * standby.
     */
    public FailoverStarted withoutStandbys(OperationId operation, Leadership leader) {
        var choice = new Assessment.Promote(
                leader.instance(),
                "an operator lets the primary go on without a synchronous standby",
                List.of(new Evidence.OrderedByOperator(true, now)),
                List.of(),
                Optional.of(StandbySet.NONE),
                Optional.empty());
        return started(newEpoch(operation), choice, Optional.empty()).losing(new PossibleLoss(0, Optional.of(0L)));
    }

    /** An operator accepts that the primary continues with its WAL up to {@code readable}. */
    public FailoverStarted forcedOnDamagedLeader(
            OperationId operation, Leadership leader, Lsn readable, List<Evidence> evidence) {
        var choice = new Assessment.Promote(
                leader.instance(),
                "an operator forced the leader to continue without its WAL after " + readable,
                evidence,
                List.of(),
                standbysUnder(leader.instance()),
                Optional.empty());
        var known = CandidateRanking.lastKnownEnd(state, observed).bytesAheadOf(readable);
        return started(newEpoch(operation), choice, Optional.empty())
                .withSharedWal(Optional.of(new SharedWal(leader.epoch(), leader.timeline(), readable)))
                .losing(new PossibleLoss(known, Optional.empty()));
    }

    /** A switchover in a standby cluster: no instance accepts writes, so none has to stop first. */
    public FailoverStarted standbyLeaderSwitchover(
            OperationId operation, InstanceId candidate, CandidateRanking ranking) {
        var choice = new Assessment.Promote(
                candidate,
                "switchover of the standby leader",
                List.of(new Evidence.OrderedByOperator(false, now)),
                ranking.choosing(candidate),
                Optional.empty(),
                Optional.empty());
        return started(newEpoch(operation), choice, Optional.empty());
    }

    /** A step of a site switch, in which no instance of this cluster has to be fenced. */
    public FailoverStarted ofSite(
            OperationId operation, InstanceId candidate, String reason, Optional<StandbySet> standbys) {
        return started(
                newEpoch(operation),
                new Assessment.Promote(
                        candidate,
                        reason,
                        List.of(LeaderEvidence.leaderKey(observed, now)),
                        List.of(),
                        standbys,
                        Optional.empty()),
                Optional.empty());
    }

    /** The restore {@code task} has completed on {@code instance}, which becomes primary with the restored data. */
    public FailoverStarted afterRestore(InstanceId instance, InstanceTask task) {
        var restoration = task.restoration().orElseThrow();
        var choice = new Assessment.Promote(
                instance,
                "point-in-time recovery to " + restoration.sentence()
                        + observed.node(instance)
                                .report()
                                .flatMap(report -> report.outcomeOf(task.operation()))
                                .flatMap(AgentReport.Outcome::recovered)
                                .map(data -> "; the data are from " + data.sentence())
                                .orElse(""),
                List.of(new Evidence.OrderedByOperator(false, task.startedAt())),
                List.of(),
                standbysUnder(instance),
                Optional.empty());
        return started(newEpoch(task.operation()), choice, Optional.of(restoration));
    }

    /** The operation and epoch of a failover, the primary that it replaces, and when that one failed and was first suspected. */
    private record Origin(
            OperationId operation, Epoch epoch, Optional<InstanceId> from, Instant failedAt, Instant suspectedAt) {}

    private Origin newEpoch(OperationId operation) {
        return new Origin(
                operation,
                observed.nextAfter(state.epoch()),
                state.leader().map(Leadership::instance),
                state.suspicion().map(Suspicion::lastWellAt).orElse(now),
                state.suspicion().map(Suspicion::since).orElse(now));
    }

    private Optional<StandbySet> standbysUnder(InstanceId next) {
        return state.isQuorum() ? Optional.of(state.standbysAfterPromotionOf(next)) : Optional.empty();
    }

    private FailoverStarted started(Origin origin, Assessment.Promote choice, Optional<RestoreSpec> restored) {
        return new FailoverStarted(
                origin.operation(),
                origin.epoch(),
                origin.from(),
                choice.candidate(),
                choice.reason(),
                origin.failedAt(),
                origin.suspectedAt(),
                choice.evidence(),
                choice.candidates(),
                choice.standbys(),
                choice.revokedAt(),
                restored,
                Optional.empty(),
                Optional.empty(),
                now);
    }
}
