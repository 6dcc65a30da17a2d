package io.matriarch.core.failover;

import io.matriarch.core.failover.Assessment.Need;
import io.matriarch.core.observation.FreeSpace;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Durability mode async: no standby is promoted before the old primary is fenced. That is certain when its agent reports PostgreSQL stopped;
 * when its lease has expired, because it is frozen before that; or, where the host is reachable and the agent is not, when PostgreSQL was
 * killed over SSH.
 */
final class AsyncFailover implements FailoverRule {

    private final ClusterState state;
    private final Leadership leader;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final PrimaryConfirmation confirmation;
    private final SilentAgent agent;

    AsyncFailover(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        this.state = state;
        this.leader = leader;
        this.observed = observed;
        this.timings = timings;
        this.now = now;
        this.agent = new SilentAgent(state, leader, observed, timings, now);
        this.confirmation = new PrimaryConfirmation(state, leader, observed, timings, now);
    }

    /**
     * The agent runs and reports that PostgreSQL has exited. A failover would lose the WAL that no standby has, so the
     * positions are compared first. A restart in place loses nothing, but takes longer.
     */
    @Override
    public Assessment whenStopped(LeaderCondition.Stopped stopped) {
        var evidence = evidence(stopped);
        var tried = state.suspicion()
                .filter(s -> s.restartOrdered() || s.isLastTried(leader.instance()))
                .isPresent();
        var damage = new WalTrust(state, observed).damage(leader.instance());
        var lost = hasNoData() || damage.isPresent();
        if (FailsafeMode.isEtcdDownForAll(state, leader, observed)) {
            return tried || lost
                    ? waitForEtcd(evidence)
                    : restart("etcd is unreachable, so no standby can be promoted", evidence);
        }
        if (lost) {
            return promoteBest(
                    evidence,
                    stopped.seenAt(),
                    damage.map("the primary cannot be restarted: %s"::formatted)
                            .orElse("the primary's data directory is missing or belongs to another cluster"));
        }
        if (tried || (stopped.endOfWal().isEmpty() && !confirmation.isInCurrentEpoch())) {
            return promoteBest(evidence, stopped.seenAt(), "PostgreSQL on the primary stopped and did not restart");
        }
        var end = stopped.endOfWal();
        var complete = rank(stopped.seenAt(), end.orElse(lastKnownEnd()), 0, end.isPresent());
        var best = complete.bestWithoutLastResorts();
        if (stopped.endOfWal().isPresent() && best.isPresent()) {
            return promote(
                    complete,
                    best.get(),
                    "PostgreSQL on the primary stopped, and %s has all of its WAL"
                            .formatted(best.get().instance()),
                    evidence);
        }
        if (awaitsStandbyPositions(stopped) || awaitsFirstReports()) {
            return wait(
                    ASKING,
                    "PostgreSQL on the primary stopped; waiting for the standbys to report their WAL positions",
                    evidence,
                    Need.FRESH_REPORTS);
        }
        if (!confirmation.isInCurrentEpoch()) {
            if (FreeSpace.isExhausted(observed.node(leader.instance()))
                    && promoteBest(
                                    evidence,
                                    stopped.seenAt(),
                                    "PostgreSQL on the primary stopped, and its disk is full")
                            instanceof Assessment.Promote failover
                    && !FreeSpace.isExhausted(observed.node(failover.candidate()))) {
                return failover;
            }
            return confirmation.ofPrimary(evidence, complete, "it has more WAL than any eligible standby");
        }
        return new Assessment.RestartLeader("no standby has all of its WAL", evidence, complete.verdicts());
    }

    /**
     * A primary that cannot reach etcd may not get the leader key. So an orchestrator that has just started first waits
     * to learn whether a standby has all its WAL.
     */
    private boolean awaitsFirstReports() {
        return FailsafeMode.isEtcdDownOnlyForPrimary(leader, observed)
                && now.isBefore(observed.startedAt().plus(timings.silence()))
                && state.instances().keySet().stream()
                        .anyMatch(id -> observed.node(id).currentReport().isEmpty());
    }

    private static Assessment restart(String why, List<Evidence> evidence) {
        return new Assessment.RestartLeader(why, evidence, List.of());
    }

    private static Assessment waitForEtcd(List<Evidence> evidence) {
        return wait(
                "etcd-unreachable", "etcd is unreachable, so no standby can be promoted", evidence, Need.LEADER_KEY);
    }

    /** For example, its disk was replaced, is not mounted, or holds another cluster. */
    private boolean hasNoData() {
        return observed.node(leader.instance())
                .postgres()
                .filter(server -> server.state() == ServerState.ABSENT || isOfAnotherSystem(server))
                .isPresent();
    }

    private boolean isOfAnotherSystem(PostgresReport server) {
        return state.system().isPresent()
                && server.system()
                        .filter(id -> !state.system().get().equals(id))
                        .isPresent();
    }

    /** Only direct standbys are waited for: a cascading one cannot get more WAL than its upstream. */
    private boolean awaitsStandbyPositions(LeaderCondition.Stopped stopped) {
        var timeout = stopped.seenAt().plus(timings.evidenceWait());
        var address = state.instance(leader.instance()).orElseThrow().spec().address();
        return now.isBefore(timeout)
                && state.instances().keySet().stream()
                        .filter(id -> !id.equals(leader.instance()))
                        .map(observed::node)
                        .filter(NodeView::isAttached)
                        .filter(NodeView::isRunningStandby)
                        .anyMatch(node -> !node.reportedAfter(stopped.seenAt()) || node.streamsFrom(address));
    }

    /**
     * The agent is reachable. It repairs PostgreSQL, or kills it at the write deadline. If that takes too long, a
     * standby is promoted, for which the agent first has to stop PostgreSQL and release the leader key.
     */
    @Override
    public Assessment whenUnhealthy(LeaderCondition.Unhealthy unhealthy) {
        if (PrimaryConfirmation.followsAbortedPromotion(state)
                && hasNoOtherHeldKey()
                && observed.node(leader.instance()).isRunningStandby()) {
            var others = rank(now.minus(timings.silence()), lastKnownEnd(), mayLackBytes(), false);
            if (!hasFailedToBePromoted() || others.best().isEmpty()) {
                return confirmation.ofPrimary(evidence(unhealthy), others, "the last promotion was aborted");
            }
        }
        var overdue = overdue(unhealthy);
        if (overdue.isPresent()) {
            return FailsafeMode.isEtcdDownForAll(state, leader, observed)
                    ? waitForEtcd(evidence(unhealthy))
                    : promoteBest(evidence(unhealthy), now.minus(timings.silence()), overdue.get());
        }
        if (agent.reportsFreeze()) {
            return wait("primary-frozen", agent.reasonToWait(), evidence(unhealthy), Need.LEADER_KEY);
        }
        return wait(
                "leader-unhealthy",
                unhealthy.mayBeSlowness()
                        ? WalProgress.reasonToWait(unhealthy.what(), timings)
                        : "the primary's agent is reachable and reports: %s; it will stop PostgreSQL if its lease expires"
                                .formatted(unhealthy.what()),
                evidence(unhealthy),
                Need.LEADER_KEY);
    }

    private boolean hasNoOtherHeldKey() {
        return !(observed.key() instanceof LeaderKey.Unknown)
                && (!leader.epoch().isBefore(observed.recordedEpoch()) || observed.isHeldBy(leader.instance()));
    }

    /**
     * Why the wait for the primary is over. A restart gets its timeout, and a full disk gets a moment for the query
     * that filled it to end.
     */
    private Optional<String> overdue(LeaderCondition.Unhealthy unhealthy) {
        var unpromoted = Optional.of("promotion of the leader failed").filter(_ -> hasFailedToBePromoted());
        return switch (unhealthy.cause()) {
            case COMMITS_HANG, CUT_OFF_FROM_STANDBYS -> hung();
            case UNRESPONSIVE -> unpromoted.or(this::hung);
            case DISK_FULL -> unhealthyFor(timings.silence());
            case EXITING ->
                isLeaseLongExpired()
                        ? Optional.of(
                                "the primary's lease has expired; its PostgreSQL was killed but has not exited yet")
                        : unhealthyFor(timings.restart());
            case STARTING_UP -> unpromoted.or(() -> unhealthyFor(timings.restart()));
        };
    }

    private Optional<String> hung() {
        if (agent.reportsFreeze()) {
            return Optional.of("the primary is frozen and has not got the leader key back")
                    .filter(_ -> agent.isFrozenTooLong());
        }
        return WalProgress.isHung(state, leader, observed, timings, now)
                ? Optional.of("the primary has made no WAL progress for %d s"
                        .formatted(timings.stall().toSeconds()))
                : Optional.empty();
    }

    private Optional<String> unhealthyFor(Duration timeout) {
        var suspected = state.suspicion().map(s -> s.since()).orElse(now);
        var attached = observed.node(leader.instance()).contact().since();
        // The time in which its agent was unreachable does not count against its start.
        var since = attached.isAfter(suspected) ? attached : suspected;
        return now.isBefore(since.plus(timeout))
                ? Optional.empty()
                : Optional.of("the primary's agent is reachable, but PostgreSQL did not become healthy within %d s"
                        .formatted(timeout.toSeconds()));
    }

    /**
     * Whether it was the last candidate and still runs as a standby, as after the failed promotion of a standby
     * cluster.
     */
    private boolean hasFailedToBePromoted() {
        return observed.node(leader.instance())
                        .postgres()
                        .flatMap(PostgresReport::role)
                        .filter(ServerRole.STANDBY::equals)
                        .isPresent()
                && state.suspicion()
                        .filter(suspicion -> suspicion.isLastTried(leader.instance()))
                        .isPresent();
    }

    /**
     * A server that still exists then was killed and cannot exit, for example because its disk is stalled. It accepts
     * no writes, and will not soon.
     */
    private boolean isLeaseLongExpired() {
        return observed.key() instanceof LeaderKey.Absent
                && !now.isBefore(observed.keySince().plus(timings.silence()));
    }

    @Override
    public Assessment whenUnreachable(LeaderCondition.Unreachable gone) {
        var evidence = evidence(gone);
        return switch (observed.key()) {
            case LeaderKey.Unknown u ->
                wait("etcd-unreachable", "cannot read the leader key from etcd: " + u.why(), evidence, Need.LEADER_KEY);
            // Another member could acquire the key only after the primary's lease had expired.
            case LeaderKey.Held _ when confirmation.successor().isPresent() -> whenLeaseExpired(gone, evidence);
            case LeaderKey.Held held ->
                wait(
                        "lease-held",
                        "the leader key is still held by %s, which may accept writes until its lease expires"
                                .formatted(held.holder()),
                        evidence,
                        Need.LEADER_KEY);
            case LeaderKey.Absent absent -> whenLeaseExpired(gone, evidence);
        };
    }

    /**
     * The lease has expired, so PostgreSQL is frozen or dead. Before a standby is promoted, it is killed over SSH where
     * that is possible.
     */
    private Assessment whenLeaseExpired(LeaderCondition.Unreachable gone, List<Evidence> evidence) {
        if (state.isStandby()) {
            return promoteBest(
                    evidence,
                    observed.keySince(),
                    "the standby leader's lease has expired; it accepts no writes, so no fencing is needed");
        }
        var node = observed.node(leader.instance());
        var fencedAt = node.fencedAt();
        var fenced = fencedAt.isPresent();
        // Another fence would only kill the agent that was started after the last one, and is slow to report.
        var starting = node.isAttached() && node.changes().fencedSinceReport();
        if (!node.changes().fencedSinceReport() && agent.mayBeFrozen(gone) && !agent.isFrozenTooLong()) {
            return wait("primary-frozen", agent.reasonToWait(), evidence, Need.LEADER_KEY);
        }
        if (gone.hostAnswers() && !fenced && !starting && hasCandidate()) {
            return wait(
                    "fencing",
                    "the lease has expired and the host is reachable but its agent is not: fencing PostgreSQL over SSH",
                    evidence,
                    Need.FENCE);
        }
        if (!fenced) {
            var fencing = new Fencing(state, leader, observed, timings, now);
            var unexpired = fencing.unexpiredLease();
            if (unexpired.isPresent()) {
                return wait("etcd-emptied", unexpired.get(), evidence, Need.LEADER_KEY);
            }
            var alive = fencing.standbysStillServed();
            if (!alive.isEmpty()) {
                return wait(
                        "standby-still-receives",
                        "the lease has expired, but a standby still receives WAL: the old primary may be running",
                        joined(evidence, alive),
                        Need.FRESH_REPORTS);
            }
        }
        if (FailsafeMode.hasOpenAcknowledgement(state, leader, observed)) {
            return wait(
                    "promised",
                    "the standbys' failsafe acknowledgements have not expired: the old primary may still accept writes without etcd",
                    evidence,
                    Need.FRESH_REPORTS);
        }
        // If its agent did not stop PostgreSQL, it may have written until it was fenced.
        var silentSince = fencedAt.filter(observed.keySince()::isBefore).orElse(observed.keySince());
        return promoteBest(evidence, silentSince, "the primary is unreachable and its lease has expired");
    }

    /** With any lag, because {@code failover --force} needs the fence too. So does a restore. */
    private boolean hasCandidate() {
        return state.instances().values().stream()
                        .flatMap(member -> member.task().stream())
                        .anyMatch(task -> task.kind() == TaskKind.RESTORE)
                || rank(observed.keySince(), lastKnownEnd(), Long.MAX_VALUE, false)
                        .best()
                        .isPresent();
    }

    /**
     * Promotes the most advanced standby within {@code pg_rpo}. All reachable standbys report first, for a bounded
     * time.
     */
    private Assessment promoteBest(List<Evidence> evidence, Instant newerThan, String reason) {
        var ranking = rank(newerThan, lastKnownEnd(), mayLackBytes(), false);
        var mayWait = ranking.best().isEmpty() || now.isBefore(newerThan.plus(timings.evidenceWait()));
        if (mayWait && isWaitingForReports(newerThan)) {
            return wait(ASKING, "waiting for the standbys to report their WAL positions", evidence, Need.FRESH_REPORTS);
        }
        var unbounded = LossBound.objection(state, leader, observed);
        if (ranking.best().isPresent() && unbounded.isPresent()) {
            var rejected = LossBound.rejecting(ranking);
            return new Assessment.Refuse(
                    "lag-on-record",
                    "%s (%s)".formatted(unbounded.get(), String.join("; ", rejected.reasons(Optional.empty()))),
                    evidence,
                    rejected.verdicts());
        }
        if (ranking.best().isPresent()) {
            return promote(ranking, ranking.best().get(), reason, evidence);
        }
        return new Assessment.Refuse(
                "no-candidate",
                "no standby is eligible for promotion: " + String.join("; ", ranking.reasons(Optional.empty())),
                evidence,
                ranking.verdicts());
    }

    /** A standby cluster gets any missing WAL from its upstream again. */
    private long mayLackBytes() {
        return state.isStandby() ? Long.MAX_VALUE : state.settings().rpoBytes();
    }

    private boolean isWaitingForReports(Instant newerThan) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(leader.instance()))
                .map(observed::node)
                .anyMatch(node -> node.isAttached() && !node.reportedAfter(newerThan));
    }

    private static Assessment promote(
            CandidateRanking ranking, CandidateVerdict best, String reason, List<Evidence> evidence) {
        return new Assessment.Promote(
                best.instance(),
                reason,
                evidence,
                ranking.choosing(best.instance()),
                Optional.empty(),
                Optional.empty());
    }

    private CandidateRanking rank(Instant newerThan, Lsn end, long mayLackBytes, boolean isFinal) {
        return CandidateRanking.of(
                state,
                leader,
                observed,
                new CandidateRanking.Requirements(newerThan, end, mayLackBytes, isFinal, false));
    }

    /** The most WAL that the primary is known to have had: by its own reports, or because a standby has it. */
    private Lsn lastKnownEnd() {
        return CandidateRanking.lastKnownEnd(state, observed);
    }

    private List<Evidence> evidence(LeaderCondition condition) {
        return LeaderEvidence.of(leader, condition, observed, now);
    }

    private static List<Evidence> joined(List<Evidence> some, List<Evidence> more) {
        var all = new ArrayList<>(some);
        all.addAll(more);
        return all;
    }

    private static Assessment.Wait wait(String code, String reason, List<Evidence> evidence, Need... needs) {
        SortedSet<Need> sorted = new TreeSet<>(List.of(needs));
        return new Assessment.Wait(code, reason, evidence, sorted);
    }
}
