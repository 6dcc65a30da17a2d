package io.matriarch.failover;

import io.matriarch.failover.Assessment.Need;
import io.matriarch.failover.LeaderCondition.Trouble;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Suspicion;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Failover in quorum mode, which does not wait for the lease of a suspected primary. Enough of its standbys are
 * detached that it can acknowledge no commit, and the most advanced of them is promoted (docs/quorum.md). A wrong
 * suspicion loses no data but aborts every open transaction, so that is done at once only when the postmaster is dead
 * or its host is gone. A primary that may only be slow has to show no progress first.
 */
final class Revocation implements FailoverRule {

    /** How long a primary with a reachable agent may be unhealthy. */
    private static final Duration UNWELL = Duration.ofSeconds(2);

    private final ClusterState state;
    private final Leadership leader;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;
    private final SynchronousStandbys standbys;
    private final WalTrust trust;
    private final SilentAgent agent;
    private final AbortedSuccessor successor;

    Revocation(ClusterState state, Leadership leader, Observations seen, Timings timings, Instant now) {
        this.state = state;
        this.leader = leader;
        this.seen = seen;
        this.timings = timings;
        this.now = now;
        this.agent = new SilentAgent(state, leader, seen, timings, now);
        this.successor = new AbortedSuccessor(state, leader, seen);
        this.trust = new WalTrust(state, seen);
        this.standbys = new SynchronousStandbys(state, leader, seen, timings, now);
    }

    /**
     * Its agent reports that PostgreSQL has exited, so no witness is needed. One standby with all of its WAL is enough,
     * because that agent persists the new epoch too. Without such a standby or a quorum, it is restarted in place.
     */
    @Override
    public Assessment whenStopped(LeaderCondition.Stopped stopped) {
        var evidence = evidence(stopped);
        var damage = trust.damage(leader.instance()).or(() -> trust.missingData(leader.instance()));
        if (damage.isPresent()) {
            return isRevocable()
                    ? revoke(
                            "the primary cannot be restarted: " + damage.get(),
                            said(stopped).evidence())
                    : refuse(evidence);
        }
        if (isRevocable() && !mustKeepItsWal()) {
            return wasStoppedInVain() && successor.isRuledOut()
                    ? leadAgain("the previous failover attempt was aborted", evidence)
                    : revoke("PostgreSQL on the primary stopped", said(stopped).evidence());
        }
        if (standbys.record().isPresent() && leader.epoch().equals(state.epoch())) {
            var complete = complete(stopped);
            if (complete.isPresent()) {
                return revoke(
                        "PostgreSQL on the primary stopped, and %s has all of its WAL".formatted(complete.get()),
                        evidence);
            }
            if (isWorthAsking(stopped)) {
                return wait(
                        ASKING,
                        "PostgreSQL on the primary stopped; waiting for the standbys to report their WAL positions",
                        evidence);
            }
        }
        if (!leader.epoch().equals(state.epoch())) {
            return successor.isRuledOut()
                    ? leadAgain("no standby can be promoted: " + standbys.arithmetic(), evidence)
                    : refuse(evidence);
        }
        return state.suspicion().filter(Suspicion::restartOrdered).isPresent()
                ? refuse(evidence)
                : new Assessment.RestartLeader(
                        "no reachable standby has all of its WAL: "
                                + (mustKeepItsWal() ? PostgresReport.SUBSCRIPTIONS_AHEAD : standbys.arithmetic()),
                        evidence,
                        List.of());
    }

    /** A publisher does not send again what a subscription has confirmed. One restart in place is tried to keep that. */
    private boolean mustKeepItsWal() {
        return leader.epoch().equals(state.epoch())
                && state.suspicion().filter(Suspicion::restartOrdered).isEmpty()
                && seen.node(leader.instance())
                        .postgres()
                        .flatMap(PostgresReport::crashCause)
                        .equals(Optional.of(PostgresReport.SUBSCRIPTIONS_AHEAD));
    }

    private Optional<InstanceId> complete(LeaderCondition.Stopped stopped) {
        return standbys.counted()
                .filter(id -> trust.isEndOfWal(leader.instance())
                        && trust.objection(id).isEmpty())
                .filter(id -> stopped.endOfWal()
                        .filter(end -> positionOf(id).isAtLeast(end))
                        .isPresent())
                .findFirst();
    }

    /** Whether a synchronous standby may have more WAL than it last reported. It is waited for a bounded time. */
    private boolean isWorthAsking(LeaderCondition.Stopped stopped) {
        return now.isBefore(stopped.seenAt().plus(timings.evidenceWait()))
                && standbys.counted().anyMatch(id -> !seen.node(id).reportedAfter(stopped.seenAt()));
    }

    /**
     * Whether it may have stopped only because it received the epoch of an aborted failover, and has not been tried
     * again since. A full disk or damaged WAL is another cause.
     */
    private boolean wasStoppedInVain() {
        return leader.epoch().isBefore(state.epoch())
                && !Room.isSpent(seen.node(leader.instance()))
                && trust.damage(leader.instance()).isEmpty()
                && state.suspicion()
                        .filter(s -> s.isLastTried(leader.instance()))
                        .isEmpty();
    }

    /** The promotion of a standby cluster was aborted before etcd recorded it. No synchronous set exists to detach, so only this leader can be tried. */
    private boolean wasNeverPromoted() {
        return Confirmation.followsAbortedPromotion(state)
                && !(seen.key() instanceof LeaderKey.Unknown)
                && seen.recordedEpoch().equals(leader.epoch())
                && !Room.isSpent(seen.node(leader.instance()))
                && trust.damage(leader.instance()).isEmpty();
    }

    private Assessment leadAgain(String why, List<Evidence> evidence) {
        return new Assessment.Promote(
                leader.instance(),
                "the current leader is confirmed in a new epoch: " + why,
                evidence,
                List.of(),
                Optional.of(state.standbysUnder(leader.instance())),
                standbys.record().map(StoredStandbys::revision));
    }

    /** Its agent is reachable and reports that PostgreSQL does not serve. */
    @Override
    public Assessment whenUnhealthy(LeaderCondition.Unhealthy unhealthy) {
        var said = said(unhealthy);
        if (unhealthy.trouble() == Trouble.ENDING && isRevocable() && !wasStoppedInVain() && !mustKeepItsWal()) {
            return revoke("PostgreSQL on the primary is exiting", said.evidence());
        }
        if (unhealthy.trouble() == Trouble.DESERTED) {
            standbys.unconnected().forEach(standby -> said.add(cutOff(standby), Testimony.CUT_OFF));
        }
        if (!said.isEnough() && agent.reportsFreeze()) {
            return wait("primary-frozen", agent.reasonToWait(), said.evidence());
        }
        if (!said.isEnough()
                || (unhealthy.trouble() == Trouble.SILENT && agent.haveAgentsReturnedWithin(timings.tolerance()))) {
            return wait(
                    "leader-unhealthy",
                    unhealthy.mayBeSlowness()
                            ? WalProgress.reasonToWait(unhealthy.what(), timings)
                            : "the primary's agent is reachable and reports: " + unhealthy.what(),
                    said.evidence());
        }
        if ((wasStoppedInVain() || wasNeverPromoted())
                && successor.isRuledOut()
                && seen.node(leader.instance()).isRunningStandby()) {
            return leadAgain(
                    "the previous failover attempt was aborted and left it running as a standby", said.evidence());
        }
        return isRevocable()
                ? revoke(
                        "the primary's agent is reachable, but the primary is unhealthy: " + unhealthy.what(),
                        said.evidence())
                : refuse(said.evidence());
    }

    /** The orchestrator cannot reach its agent, so the standbys and the leader key are the witnesses. */
    @Override
    public Assessment whenUnreachable(LeaderCondition.Unreachable gone) {
        var said = said(gone);
        if (agent.isAbsentTooLong() && isRevocable()) {
            return revoke(
                    "the primary has had no agent for %d s"
                            .formatted(agent.timeout().toSeconds()),
                    said.evidence());
        }
        var hearing = standbys.witnesses(true);
        hearing.forEach(
                standby -> said.add(new Evidence.StandbyReceives(standby, positionOf(standby), now), Testimony.LIVES));
        // Without its agent's heartbeat writes, an idle primary makes no WAL progress.
        var settled = (isHung()
                        && agent.hasHeardOthersFor(timings.tolerance())
                        && !agent.haveAgentsReturnedWithin(agent.timeout()))
                || isGone(gone)
                || wasReplacedByDamagedStandby();
        standbys.witnesses(false)
                .forEach(standby -> said.add(cutOff(standby), settled ? Testimony.CUT_OFF : Testimony.NOTHING));
        if (!hearing.isEmpty()) {
            return wait(
                    "standby-still-receives",
                    "the orchestrator cannot reach the primary, but a standby still receives WAL from it",
                    said.evidence());
        }
        if (!isRevocable()) {
            return refuse(said.evidence());
        }
        if (!settled && (gone.hostAnswers() || standbys.isProbedAs(HostProbe.Result.ACCEPTED))) {
            return wait(
                    "leader-slow",
                    WalProgress.reasonToWait(
                            "the primary's agent and its replication connections are not responding", timings),
                    said.evidence());
        }
        return settled && said.isEnough()
                ? revoke("neither the orchestrator nor any standby can reach the primary", said.evidence())
                : wait(
                        "no-other-witness",
                        "the orchestrator cannot reach the primary, and no standby has confirmed the failure yet",
                        said.evidence());
    }

    /** Whether the postmaster refuses connections, or the host's kernel answers no witness at all. */
    private boolean isGone(LeaderCondition.Unreachable gone) {
        if (seen.node(leader.instance()).fencedAt().isPresent()) {
            return true;
        }
        return !standbys.isProbedAs(HostProbe.Result.ACCEPTED)
                && (standbys.isProbedAs(HostProbe.Result.REFUSED)
                        || (!gone.hostAnswers() && standbys.isProbedAs(HostProbe.Result.NO_ANSWER)));
    }

    /** Its failure was established for that attempt, and detached standbys no longer probe its host. */
    private boolean wasReplacedByDamagedStandby() {
        return LastResorts.triedInVain(state).stream()
                .anyMatch(
                        id -> !id.equals(leader.instance()) && trust.damage(id).isPresent());
    }

    private boolean isHung() {
        return agent.reportsFreeze() ? agent.isFrozenTooLong() : WalProgress.isHung(state, leader, seen, timings, now);
    }

    private Testimony said(LeaderCondition condition) {
        var said = new Testimony();
        evidence(condition).forEach(fact -> said.add(fact, weight(fact, condition)));
        return said;
    }

    private int weight(Evidence fact, LeaderCondition condition) {
        return switch (fact) {
            case Evidence.PostgresStopped _, Evidence.FencedOverSsh _ -> Testimony.CERTAIN;
            case Evidence.PostgresUnhealthy _ -> doubt(condition);
            case Evidence.AgentUnreachable _ -> Testimony.MISSED_HEARTBEATS;
            case Evidence.LeaderKeyAbsent _ -> Testimony.KEY_GONE;
            case Evidence.LeaderKeyHeld _,
                    Evidence.LeaderKeyUnknown _,
                    Evidence.StandbyReceives _,
                    Evidence.StandbyCutOff _,
                    Evidence.StandbyUnheard _,
                    Evidence.Weighed _,
                    Evidence.Pledged _,
                    Evidence.EpochRecorded _,
                    Evidence.InstanceFound _,
                    Evidence.ConfigurationFound _,
                    Evidence.InventoryApplied _,
                    Evidence.OrderedByOperator _ -> Testimony.NOTHING;
        };
    }

    /** A server that is starting or stopping may be healthy soon. One that has been unhealthy for long will not be. */
    private int doubt(LeaderCondition condition) {
        if (!(condition instanceof LeaderCondition.Unhealthy unhealthy)) {
            return Testimony.NOTHING;
        }
        if (unhealthy.mayBeSlowness()) {
            return isHung() ? Testimony.CERTAIN : Testimony.DOUBT;
        }
        var suspected = state.suspicion().map(Suspicion::since).orElse(now);
        var attached = seen.node(leader.instance()).contact().since();
        var since = attached.isAfter(suspected) ? attached : suspected;
        var lacksOnlyKey = unhealthy.trouble() == Trouble.ON_ITS_WAY && agent.reportsWritable();
        if (!now.isBefore(since.plus(lacksOnlyKey ? timings.tolerance() : UNWELL))) {
            return Testimony.CERTAIN;
        }
        return unhealthy.trouble() == Trouble.DESERTED ? Testimony.DOUBT : Testimony.NOTHING;
    }

    private Evidence cutOff(InstanceId standby) {
        return new Evidence.StandbyCutOff(standby, positionOf(standby), now);
    }

    private Assessment revoke(String reason, List<Evidence> evidence) {
        return new Assessment.Revoke(standbys.record().orElseThrow(), reason, evidence);
    }

    private Assessment refuse(List<Evidence> evidence) {
        var remedy = successor.mayHaveCommitted()
                ? ". The candidate of an aborted promotion may have commits that %s lacks. If it does not take over, `matriarch failover %s --force` promotes the best running standby, and accepts the loss of what that lacks"
                        .formatted(leader.instance(), state.name())
                : standbys.remedy();
        return new Assessment.Refuse(
                "too-few-pledges",
                "no standby is eligible for promotion: " + standbys.arithmetic() + remedy,
                evidence,
                List.of());
    }

    private boolean isRevocable() {
        return standbys.revocable().isPresent();
    }

    private Lsn positionOf(InstanceId standby) {
        return seen.node(standby).position().orElse(Lsn.ZERO);
    }

    private List<Evidence> evidence(LeaderCondition condition) {
        return LeaderEvidence.of(leader, condition, seen, now);
    }

    private static Assessment wait(String code, String reason, List<Evidence> evidence) {
        return new Assessment.Wait(code, reason, evidence, new TreeSet<>(List.of(Need.FRESH_REPORTS)));
    }
}
