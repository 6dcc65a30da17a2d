package io.matriarch.core.leadership;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.failover.CandidateRanking;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.failover.LossBound;
import io.matriarch.core.journal.EarlierData;
import io.matriarch.core.journal.JournalRecovery;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.replication.SlotReadiness;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.WalDamage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the switchovers and failovers that an operator requests. */
public record LeaderDecider(ClusterState state, Observations observed, Instant now, IdGenerator ids) {

    /** How far behind the candidate of a switchover may be: what is shipped within the shutdown. */
    private static final long SWITCHOVER_LAG_BYTES = 16L << 20;

    public Decision switchover(ClusterCommand.Switchover command) {
        var refusal = refusalOfChange(command.candidate());
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        var leader = state.leader().orElseThrow();
        if (!isHealthy(leader)) {
            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "its leader %s is unhealthy; use `matriarch failover` instead".formatted(leader.instance())));
        }
        if (!state.isStandby()
                && !new PrimaryLease(new DecisionContext(state, observed, now, ids), leader.instance()).isRenewed()) {
            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "its primary %s cannot renew its lease, so it could be stopped before its last WAL is shipped; restore its connection to etcd"
                            .formatted(leader.instance())));
        }
        var ranking = rank(leader, SWITCHOVER_LAG_BYTES, true);
        var chosen = choose(ranking, command.candidate());
        var slots = chosen.or(command::candidate)
                .flatMap(candidate -> SlotReadiness.objection(state, observed, leader.instance(), candidate));
        if (slots.isPresent()) {
            return new Decision.Refused(slots.get());
        }
        if (chosen.isEmpty()) {
            return new Decision.Refused(noCandidate(ranking, command.candidate()));
        }
        var operation = ids.next();
        if (state.isStandby()) {
            return new Decision.Accepted(
                    Optional.of(operation),
                    List.of(new FailoverDecision(state, observed, now)
                            .standbyLeaderSwitchover(operation, chosen.get(), ranking)));
        }
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new SwitchoverStarted(
                        operation,
                        observed.nextAfter(state.epoch()),
                        leader.instance(),
                        chosen.get(),
                        ranking.choosing(chosen.get()),
                        now)));
    }

    private Optional<Refusal> refusalOfChange(Optional<InstanceId> candidate) {
        if (state.leader().isEmpty()) {
            return Optional.of(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        if (observed.key() instanceof LeaderKey.Unknown(var why)) {
            return Optional.of(new Refusal.NotReady(
                    state.name(), "etcd is unreachable, so no instance can acquire the leader key: " + why));
        }
        return candidate.filter(state::isLedBy).map(Refusal.AlreadyLeads::new);
    }

    private boolean isHealthy(Leadership leader) {
        return observed.node(leader.instance()).isAttached()
                && LeaderCondition.of(state, leader, observed, timings(), now) instanceof LeaderCondition.Healthy;
    }

    public Decision failover(ClusterCommand.Failover command) {
        if (command.force() && EarlierData.concerns(state)) {
            return JournalRecovery.force(new DecisionContext(state, observed, now, ids), command);
        }
        var readable = command.candidate()
                .filter(id -> command.force() && state.isLedBy(id) && !state.isStandby())
                .flatMap(id -> observed.node(id).storage().damage())
                .flatMap(WalDamage::readable);
        var refusal = refusalOfChange(command.candidate().filter(_ -> readable.isEmpty()));
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        var leader = state.leader().orElseThrow();
        if (readable.isPresent()) {
            var forced = new FailoverDecision(state, observed, now)
                    .forcedOnDamagedLeader(ids.next(), leader, readable.get(), evidenceOf(leader, command));
            return new Decision.Accepted(Optional.of(forced.operation()), List.of(forced));
        }
        if (state.isQuorum() && !(command.force() && mayOnlyBeForced(leader, command))) {
            return quorumFailover(leader, command);
        }
        var unfenced = FailoverPolicy.signsOfLife(state, leader, observed, now);
        if (unfenced.isPresent()) {
            return new Decision.Refused(new Refusal.Unfenced(leader.instance(), unfenced.get()));
        }
        var unbounded = LossBound.objection(state, leader, observed).filter(_ -> !command.force());
        if (unbounded.isPresent()) {
            return new Decision.Refused(new Refusal.NoCandidate(List.of(unbounded.get())));
        }
        var ranking =
                rank(leader, command.force() ? Long.MAX_VALUE : state.settings().rpoBytes(), false);
        var chosen = choose(ranking, command.candidate());
        if (chosen.isEmpty()) {
            return new Decision.Refused(noCandidate(ranking, command.candidate()));
        }
        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new FailoverDecision(state, observed, now)
                        .manual(operation, chosen.get(), ranking, reasonOf(command), evidenceOf(leader, command))));
    }

    /**
     * Whether, in quorum mode, the request may lose commits. A failover that can detach the standbys loses none, even
     * with force.
     */
    private boolean mayOnlyBeForced(Leadership leader, ClusterCommand.Failover command) {
        return command.candidate().isPresent()
                || FailoverPolicy.detachable(state, leader, observed, now).isEmpty();
    }

    /** In quorum mode the most advanced detached standby is promoted, which is known only after they have detached. */
    private Decision quorumFailover(Leadership leader, ClusterCommand.Failover command) {
        var standbys = FailoverPolicy.detachable(state, leader, observed, now);
        var refusal = command.candidate().flatMap(candidate -> refusalOfCandidate(leader, candidate));
        if (refusal.isPresent() || standbys.isEmpty()) {
            return new Decision.Refused(refusal.orElseGet(() ->
                    new Refusal.NoCandidate(List.of(FailoverPolicy.quorumExplanation(state, leader, observed, now)))));
        }
        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new RevocationStarted(
                        operation,
                        observed.nextAfter(state.epoch()),
                        leader.instance(),
                        standbys.get().record(),
                        standbys.get().revision(),
                        reasonOf(command),
                        state.suspicion().map(s -> s.lastWellAt()).orElse(now),
                        state.suspicion().map(s -> s.since()).orElse(now),
                        evidenceOf(leader, command),
                        now)));
    }

    private Optional<Refusal> refusalOfCandidate(Leadership leader, InstanceId candidate) {
        var advice = "leave out --candidate, and switch over afterwards, or add --force to accept a loss";
        if (!NeededStandbys.areOptional(state)) {
            return Optional.of(new Refusal.NoCandidate(
                    List.of("with pg_rpo 0 a failover always promotes the most advanced standby: " + advice)));
        }
        var ranking = rank(leader, Long.MAX_VALUE, false);
        if (!ranking.isEligible(candidate)) {
            return Optional.of(noCandidate(ranking, Optional.of(candidate)));
        }
        var received = observed.node(candidate).position().orElse(Lsn.ZERO);
        return ranking.verdicts().stream()
                .filter(other -> other.received()
                        .filter(position -> !received.isAtLeast(position))
                        .isPresent())
                .filter(other -> ranking.isEligible(other.instance()))
                .findFirst()
                .map(ahead -> new Refusal.NoCandidate(
                        List.of("%s lacks WAL that %s has: %s".formatted(candidate, ahead.instance(), advice))));
    }

    /**
     * Whether a switchover should be tried for that command. Without {@code pg_sync_strict}, that is the lossless way
     * to a named standby, and away from a primary that commits alone.
     */
    public boolean prefersSwitchover(ClusterCommand.Failover command) {
        return NeededStandbys.areOptional(state)
                && !command.force()
                && state.leader()
                        .filter(leader -> command.candidate().isPresent()
                                || FailoverPolicy.detachable(state, leader, observed, now)
                                        .isEmpty())
                        .isPresent();
    }

    private static String reasonOf(ClusterCommand.Failover command) {
        return command.force() ? "an operator forced a failover" : "an operator requested a failover";
    }

    private List<Evidence> evidenceOf(Leadership leader, ClusterCommand.Failover command) {
        var condition = LeaderCondition.of(state, leader, observed, timings(), now);
        var evidence = new ArrayList<>(FailoverPolicy.evidenceOf(leader, condition, observed, now));
        evidence.add(new Evidence.OrderedByOperator(command.force(), now));
        return evidence;
    }

    private CandidateRanking rank(Leadership leader, long mayLackBytes, boolean planned) {
        var recently = now.minus(timings().silence());
        var end = FailoverPolicy.lastKnownEnd(state, observed);
        return CandidateRanking.of(
                state,
                leader,
                observed,
                new CandidateRanking.Requirements(recently, end, mayLackBytes, false, planned));
    }

    private static Optional<InstanceId> choose(CandidateRanking ranking, Optional<InstanceId> wanted) {
        return wanted.isPresent()
                ? wanted.filter(ranking::isEligible)
                : ranking.best().map(verdict -> verdict.instance());
    }

    private static Refusal noCandidate(CandidateRanking ranking, Optional<InstanceId> wanted) {
        return new Refusal.NoCandidate(ranking.reasons(wanted));
    }

    private Timings timings() {
        return Timings.of(state.settings());
    }
}
