package io.matriarch.cluster;

import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.backup.RestoreProgress;
import io.matriarch.cluster.internal.command.Promotion;
import io.matriarch.cluster.internal.common.Endings;
import io.matriarch.cluster.internal.common.MembershipProgress;
import io.matriarch.cluster.internal.common.SwitchoverLease;
import io.matriarch.cluster.internal.drain.Drain;
import io.matriarch.failover.FailoverDecision;
import io.matriarch.failover.FailoverPolicy;
import io.matriarch.failover.LeaderCondition;
import io.matriarch.failover.NodeView;
import io.matriarch.failover.Observations;
import io.matriarch.failover.PledgedStandbys;
import io.matriarch.failover.RecordedInputs;
import io.matriarch.failover.Room;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.cluster.TimelineNumbers;
import io.matriarch.protocol.event.BootstrapCompleted;
import io.matriarch.protocol.event.BootstrapStarted;
import io.matriarch.protocol.event.RevocationAbandoned;
import io.matriarch.protocol.event.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverPrepared;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** How far a change of leader has come, by what the agents report; and when to give it up. */
final class ChangeProgress {

    /** How long a leader may write at the checkpoint before it hands over. */
    private static final Duration CHECKPOINT = Duration.ofMinutes(5);

    private static final Duration EXPECTED_BOOTSTRAP = Duration.ofHours(1);

    /** So many changes may come to nothing before that is for want of time. */
    private static final int A_ROUND = 4;

    private final ClusterState state;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;

    ChangeProgress(ClusterState state, Observations seen, Instant now) {
        this.state = state;
        this.seen = seen;
        this.timings = Timings.of(state.settings());
        this.now = now;
    }

    Reaction react(LeadershipChange change) {
        return switch (change) {
            case LeadershipChange.Bootstrap bootstrap -> onBootstrap(bootstrap);
            case LeadershipChange.Revocation revocation -> onRevocation(revocation);
            case LeadershipChange.Failover failover -> onFailover(failover);
            case LeadershipChange.Switchover switchover -> onSwitchover(switchover);
        };
    }

    /** When the present phase of {@code change} times out. A bootstrap is only reported as overdue then. */
    Instant deadline(LeadershipChange change) {
        var since = later(change.lastStepAt(), seen.startedAt());
        return switch (change) {
            case LeadershipChange.Bootstrap _ -> change.startedAt().plus(EXPECTED_BOOTSTRAP);
            case LeadershipChange.Revocation _ -> since.plus(timings.promotion());
            case LeadershipChange.Switchover c
            when c.isBeingPrepared() -> since.plus(CHECKPOINT).plus(drain(c).longest());
            case LeadershipChange.Switchover c when c.stoppedAt().isEmpty() -> since.plus(timings.demotion());
            case LeadershipChange.Switchover _ -> promotionDeadline(change, since);
            case LeadershipChange.Failover c -> promotionDeadline(change, later(begunAt(c), since));
        };
    }

    private Instant promotionDeadline(LeadershipChange change, Instant since) {
        var start = seen.node(change.subject()).isAttached() ? later(since, seen.keySince()) : since;
        return start.plus(promotionTimeout(change));
    }

    private Duration promotionTimeout(LeadershipChange change) {
        var usual = seen.isHeldBy(change.subject())
                ? timings.promotion().plus(timings.restart())
                : isKeyInTheWay(change.subject())
                        ? timings.promotion().plus(timings.lease().ttl())
                        : timings.promotion();
        return usual.multipliedBy(timesMore(change));
    }

    /** A journal that was lost may begin anew below epochs that etcd has recorded: then it goes on above them. */
    private Reaction onBootstrap(LeadershipChange.Bootstrap change) {
        // Others clone from it next, and need the role and the slots that it makes first.
        var leads = leading(change, change.to())
                .filter(report -> state.isStandby() || report.postgres().isWritable())
                .filter(report -> report.activity().isEmpty());
        if (leads.isPresent()) {
            var server = leads.get().postgres();
            return server.system().isPresent() && server.timeline().isPresent()
                    ? Reaction.of(new BootstrapCompleted(
                            change.operation(),
                            change.epoch(),
                            change.to(),
                            server.system().get(),
                            server.timeline().get(),
                            now,
                            leads.get()
                                    .outcomeOf(AgentReport.Outcome.FIRST)
                                    .flatMap(AgentReport.Outcome::recovered)
                                    .filter(_ ->
                                            state.settings().inside().origin().isPresent())))
                    : Reaction.none();
        }
        return change.epoch().isBefore(seen.recordedEpoch())
                ? Reaction.of(new BootstrapStarted(
                        change.operation(), seen.recordedEpoch().next(), change.to(), now))
                : Reaction.none();
    }

    /** Enough pledges make it a failover of the same epoch; what is recorded of the standbys has to be what they were counted against. */
    private Reaction onRevocation(LeadershipChange.Revocation change) {
        var recorded = seen.key().standbys();
        if (recorded.filter(stored -> stored.revision() != change.recordedAt()).isPresent()) {
            return giveUp(change, "the synchronous standby set in etcd has changed");
        }
        if (isFound(change) && hasRecoveredUntold(change)) {
            return giveUp(
                    change, "%s accepts writes again and has not received the new epoch".formatted(change.from()));
        }
        var pledged = new PledgedStandbys(state, change.from(), seen, change.epoch());
        if (pledged.awaitsOthers(change, now)) {
            return Reaction.none();
        }
        var best = pledged.best(change.standbys());
        if (best.isPresent()) {
            return Reaction.of(new FailoverDecision(state, seen, now)
                    .afterRevocation(change, pledged, best.get())
                    .decidedOn(RecordedInputs.of(state, seen, Optional.empty())));
        }
        if (pledged.hasOldStopped(change.standbys()) && pledged.areAllThatAnswer()) {
            return giveUp(
                    change, "%s is reachable again and no standby is eligible for promotion".formatted(change.from()));
        }
        return now.isBefore(deadline(change))
                ? Reaction.none()
                : giveUp(change, change.standbys().arithmetic(pledged.instances()));
    }

    /** Whether an earlier orchestrator has decided it, which may have told nobody. */
    private boolean isFound(LeadershipChange.Revocation change) {
        return change.startedAt().isBefore(seen.startedAt());
    }

    private boolean hasRecoveredUntold(LeadershipChange.Revocation change) {
        return seen.node(change.from())
                        .word()
                        .filter(word -> word.servesWrites() && !word.commitsWait())
                        .isPresent()
                && state.instances().keySet().stream()
                        .flatMap(id -> seen.node(id).word().stream())
                        .allMatch(word -> word.accepted().isBefore(change.epoch()));
    }

    private boolean isDue(LeadershipChange.Revocation change) {
        return !isFound(change)
                || seen.node(change.from()).word().isPresent()
                || (seen.key() instanceof LeaderKey.Absent)
                || !now.isBefore(seen.startedAt().plus(timings.silence()));
    }

    private Reaction giveUp(LeadershipChange.Revocation change, String why) {
        return Reaction.of(new RevocationAbandoned(change.operation(), change.epoch(), why, now));
    }

    /**
     * Whether anybody may be told of the change by now. An orchestrator that has just recovered does not know whether the leader that
     * is to be replaced has heard of it. If it has not, it may have restarted where it is and accept writes, which the candidate would
     * not have. So it is heard first, for a bounded time, unless it does not hold the key any more.
     */
    static boolean mayBeTold(ClusterState state, Observations seen, Instant now) {
        return state.change()
                .map(change -> switch (change) {
                    case LeadershipChange.Failover failover ->
                        new ChangeProgress(state, seen, now).found(failover).isDue();
                    case LeadershipChange.Revocation revocation ->
                        new ChangeProgress(state, seen, now).isDue(revocation);
                    case LeadershipChange.Bootstrap _, LeadershipChange.Switchover _ -> true;
                })
                .orElse(true);
    }

    /**
     * Whether {@code id} is the leader that is to be replaced, holds the key, and has not been heard since it was lost: it may be back and
     * accept writes that the candidate lacks. It says so as soon as there is a link, and then the failover is given up ({@link #isBack}).
     */
    static boolean isToBeHeardFirst(ClusterState state, Observations seen, InstanceId id, Instant now) {
        return state.change()
                .flatMap(change -> change instanceof LeadershipChange.Failover failover
                        ? new ChangeProgress(state, seen, now).replaced(failover)
                        : Optional.empty())
                .filter(id::equals)
                .filter(_ -> state.suspicion().isPresent() && seen.isHeldBy(id))
                .map(seen::node)
                .filter(node -> node.word().isEmpty())
                .filter(node -> !node.isAttached()
                        || now.isBefore(node.contact()
                                .since()
                                .plus(Timings.of(state.settings()).silence())))
                .isPresent();
    }

    /** Whether {@code id} keeps its last assignment for now. */
    static boolean isHeldBack(ClusterState state, Observations seen, InstanceId id, Instant now) {
        return isToBeHeardFirst(state, seen, id, now) || CandidateReplay.holdsBack(state, seen, id, now);
    }

    private FoundFailover found(LeadershipChange.Failover change) {
        return new FoundFailover(state, seen, timings, now, change, replaced(change));
    }

    /** Who led before and has to be out, unless it is to lead again; one whose standbys have pledged may be what it likes. */
    private Optional<InstanceId> replaced(LeadershipChange.Failover change) {
        return state.leader()
                .map(Leadership::instance)
                .filter(leader ->
                        !leader.equals(change.to()) && change.revokedAt().isEmpty());
    }

    /**
     * Whether the leader that is to be replaced because of a suspicion accepts writes under its lease again and has not heard that it
     * is to be replaced: the journal, or the word, has taken longer than it waits before it restarts where it is.
     */
    private boolean isBack(InstanceId leader, LeadershipChange change) {
        return state.suspicion().isPresent()
                && seen.isHeldBy(leader)
                && !Room.isSpent(seen.node(leader))
                && seen.node(leader)
                        .word()
                        .filter(word -> word.servesWrites() && word.accepted().isBefore(change.epoch()))
                        .isPresent();
    }

    /**
     * Whether the leader that was thought lost has said in etcd that it leads on, after its successor was chosen by where it had ended; and
     * does not say that it stands still, or has heard of the change.
     */
    private boolean hasLedOn(InstanceId leader, LeadershipChange.Failover change) {
        var isSaid = change.affirmedAt()
                .flatMap(then -> seen.affirmedAt().filter(last -> !last.equals(then)))
                .filter(_ -> seen.recordedEpoch().isBefore(change.epoch()))
                // A successor that was given up before may have said so itself, in the epoch of that try.
                .filter(_ -> !seen.isHeldBy(change.to()))
                .isPresent();
        return isSaid
                && state.suspicion().isPresent()
                && seen.node(leader)
                        .word()
                        .filter(word ->
                                word.postgres().isStopped() || !word.accepted().isBefore(change.epoch()))
                        .isEmpty();
    }

    private Reaction onFailover(LeadershipChange.Failover change) {
        var leads = timelineUnder(change, change.to());
        var system = RestoreProgress.systemRestored(state, change, now);
        if (leads.isPresent() && (system.isEmpty() || seen.node(change.to()).isAttached())) {
            var promoted = FirstWrite.promoted(state, seen, change, leads.get(), now);
            return system.map(restored -> Reaction.of(restored, promoted)).orElseGet(() -> Reaction.of(promoted));
        }
        var failure = failureOf(change);
        var again = Promotion.again(state, seen, change, failure, now);
        if (again.isPresent()) {
            return Reaction.of(again.get());
        }
        var back = replaced(change).filter(_ -> change.restored().isEmpty()).filter(leader -> isBack(leader, change));
        return revocationOverrun(change)
                .or(() -> Promotion.overtaken(state, seen, change))
                .or(() -> back.map("%s accepts writes again and has not received the new epoch"::formatted))
                .or(() -> replaced(change)
                        .filter(leader -> hasLedOn(leader, change))
                        .map("%s has restarted in the meantime and may have accepted writes"::formatted))
                .or(() -> found(change).outrun())
                .or(() -> failure.filter(_ -> !Promotion.outlastsItsTimeout(state, seen, change)))
                .map(why -> abandon(change, why))
                .orElseGet(Reaction::none);
    }

    /** A leader that is well has to stop first where data was restored, with all that it has to write at its end. */
    private Instant begunAt(LeadershipChange.Failover change) {
        return change.restored().isPresent() ? change.startedAt().plus(timings.demotion()) : change.startedAt();
    }

    /** The record against which the pledges were counted is another's now: then the candidate will never get the key, unless it has it. */
    private Optional<String> revocationOverrun(LeadershipChange.Failover change) {
        return change.revokedAt()
                .filter(_ -> !seen.isHeldBy(change.to()))
                .flatMap(basis -> seen.key().standbys().filter(stored -> stored.revision() != basis))
                .filter(stored -> !stored.record().epoch().equals(change.epoch()))
                .map(_ -> "the synchronous standby set in etcd changed after the standbys were detached");
    }

    private Reaction onSwitchover(LeadershipChange.Switchover change) {
        return change.stoppedAt()
                .map(stopped -> onPromotion(change, stopped))
                .orElseGet(() -> change.isBeingPrepared() ? onPreparation(change) : onDemotion(change));
    }

    /** The leader leads as ever while it writes a checkpoint. Whatever speaks against a switchover by then has cost no write. */
    private Reaction onPreparation(LeadershipChange.Switchover change) {
        var leader = state.leader().orElseThrow();
        var isWell = switch (LeaderCondition.of(state, leader, seen, timings, now)) {
            case LeaderCondition.Well _, LeaderCondition.Working _ -> true;
            // A switchover from a full disk loses nothing, and the failover that would follow its abort might.
            case LeaderCondition.Unhealthy unhealthy -> unhealthy.trouble() == LeaderCondition.Trouble.NO_ROOM;
            case LeaderCondition.Stopped _, LeaderCondition.Unreachable _ -> false;
        };
        if (!isWell) {
            return abandon(change, "the primary is no longer healthy");
        }
        var withoutEtcd = lease(change).obstacle();
        if (withoutEtcd.isPresent()) {
            return abandon(change, withoutEtcd.get());
        }
        var checkpoint = seen.node(change.from()).word().flatMap(word -> word.outcomeOf(change.operation()));
        var awaitsCheckpoint = checkpoint.isEmpty() && !drain(change).cannotCheckpoint();
        if (awaitsCheckpoint || !drain(change).allowsStop()) {
            // The synchronous set does not change during a switchover.
            if (!SyncPolicy.of(state.settings()).equals(SyncPolicy.DEFAULT)
                    && seen.node(change.from())
                            .word()
                            .filter(report -> report.commitsWait() || CommitWait.awaitsFirstStandby(seen, leader))
                            .isPresent()
                    && state.standbys().standbys().stream().anyMatch(id -> !Streaming.isConfirmed(state, seen, id))) {
                return abandon(change, "commits wait for a synchronous standby");
            }
        }
        if (awaitsCheckpoint) {
            return now.isBefore(deadline(change))
                    ? Reaction.none()
                    : abandon(
                            change,
                            "the primary did not complete a checkpoint within %d s".formatted(CHECKPOINT.toSeconds()));
        }
        var failure = checkpoint
                .flatMap(AgentReport.Outcome::failure)
                .filter(_ -> !drain(change).fleesFault());
        if (failure.isPresent()) {
            return abandon(change, "the checkpoint on the primary failed: " + failure.get());
        }
        var damage = seen.node(change.to()).storage().damage();
        if (damage.isPresent()) {
            return abandon(change, change.to() + " has " + damage.get().sentence());
        }
        if (Streaming.isConfirmedNow(state, seen, change.to(), now)) {
            if (!lease(change).allowsStop()) {
                return now.isBefore(deadline(change))
                        ? Reaction.none()
                        : abandon(change, change.from() + " cannot renew its lease in etcd");
            }
            var events = drain(change)
                    .then(
                            List.of(new SwitchoverPrepared(change.operation(), change.from(), now)),
                            why -> abandon(change, why).events());
            return events.isEmpty() && !now.isBefore(deadline(change))
                    ? abandon(change, "the primary did not drain its clients in time")
                    : new Reaction(events, new TreeSet<>());
        }
        // One that connects anew, as after a change of the durability mode, is back in a moment. Waiting for it costs
        // no write.
        return MembershipProgress.isOutOfTouch(state, seen, seen.node(change.to()), timings, now)
                        || !now.isBefore(deadline(change))
                ? abandon(change, change.to() + " no longer streams from the primary")
                : Reaction.none();
    }

    private Drain drain(LeadershipChange.Switchover change) {
        return new Drain(DecisionContext.preview(state, seen, now), change.operation(), change.from());
    }

    private SwitchoverLease lease(LeadershipChange.Switchover change) {
        return new SwitchoverLease(DecisionContext.preview(state, seen, now), change);
    }

    private Reaction onDemotion(LeadershipChange.Switchover change) {
        if (hasPartedFromTheLeader(change)) {
            return abandonParted(change);
        }
        var since = change.preparedAt().orElse(change.startedAt());
        var node = seen.node(change.from());
        var end = node.report()
                .filter(report -> node.reportedAfter(since))
                .filter(report -> !report.accepted().isBefore(change.epoch()))
                .map(AgentReport::postgres)
                .filter(PostgresReport::isStopped)
                // It gives the key back meanwhile. The next leader takes it when it is free, and not before.
                .flatMap(PostgresReport::position);
        if (end.isPresent()) {
            return Reaction.of(new SwitchoverLeaderStopped(change.operation(), change.from(), end.get(), now));
        }
        var expiry = lease(change).expiry();
        if (expiry.isPresent()) {
            return abandon(change, expiry.get());
        }
        return now.isBefore(deadline(change))
                ? Reaction.none()
                : abandon(
                        change,
                        "the primary did not shut down within %d s"
                                .formatted(timings.demotion().toSeconds()));
    }

    private Reaction onPromotion(LeadershipChange.Switchover change, LeadershipChange.StoppedAt stopped) {
        var prepared = change.preparedAt().orElse(change.startedAt());
        var leads = timelineUnder(change, change.to());
        if (leads.isPresent()) {
            return Reaction.of(new SwitchoverCompleted(
                    change.operation(),
                    change.epoch(),
                    change.to(),
                    leads.get(),
                    List.of(
                            phase(Phase.CHECKPOINT, change.startedAt(), prepared),
                            phase(Phase.STOP, prepared, stopped.at()),
                            phase(Phase.PROMOTE, stopped.at(), now)),
                    now));
        }
        if (hasPartedFromTheLeader(change)) {
            return abandonParted(change);
        }
        return failureOf(change).map(why -> abandon(change, why)).orElseGet(Reaction::none);
    }

    /**
     * Whether somebody has promoted the successor before it was its turn, for neither itself nor etcd says that it has had the leader key: what
     * the old leader has written since, it will never have.
     */
    private boolean hasPartedFromTheLeader(LeadershipChange.Switchover change) {
        var leader = state.leader().orElseThrow();
        return !state.isStandby()
                && !(seen.key() instanceof LeaderKey.Unknown)
                && seen.recordedEpoch().isBefore(change.epoch())
                && seen.node(change.to())
                        .report()
                        .filter(report -> report.heldEpoch().isEmpty())
                        .map(AgentReport::postgres)
                        .flatMap(PostgresReport::timeline)
                        .filter(own -> own.compareTo(leader.timeline()) > 0)
                        .isPresent();
    }

    private Reaction abandonParted(LeadershipChange.Switchover change) {
        return abandon(change, change.to() + " is on a timeline of its own: it was promoted outside Matriarch");
    }

    private Reaction abandon(LeadershipChange change, String why) {
        return Reaction.of(Endings.abandoned(change, why, now).orElseThrow());
    }

    /** The timeline that the new leader writes; empty as long as it does not lead. */
    private Optional<Timeline> timelineUnder(LeadershipChange change, InstanceId candidate) {
        return leading(change, candidate)
                .flatMap(report -> report.postgres().timeline())
                .or(() -> hasLedUnheard(change, candidate) ? Optional.of(newestTimeline(candidate)) : Optional.empty());
    }

    /**
     * Whether it has taken the key and cannot be heard: it may have been promoted, and have accepted writes that others have from it and the
     * old leader has not. So it leads, and that it cannot be heard is the next question.
     */
    private boolean hasLedUnheard(LeadershipChange change, InstanceId candidate) {
        var node = seen.node(candidate);
        var since = later(node.contact().since(), later(seen.startedAt(), change.startedAt()));
        return !node.isAttached()
                && seen.recordedEpoch().equals(change.epoch())
                && !now.isBefore(since.plus(timings.silence()));
    }

    /** Where nobody has said that there is a later one, nobody has any WAL of it. An earlier number that others report may be of an aborted promotion. */
    private Timeline newestTimeline(InstanceId candidate) {
        var reserved = TimelineNumbers.reserved(state);
        return Stream.concat(
                        state.leader().map(Leadership::timeline).stream(),
                        state.instances().keySet().stream()
                                .flatMap(id -> seen
                                        .node(id)
                                        .postgres()
                                        .flatMap(PostgresReport::timeline)
                                        .filter(own -> id.equals(candidate)
                                                || reserved.filter(next -> own.compareTo(next) < 0)
                                                        .isEmpty())
                                        .stream()))
                .max(Comparator.naturalOrder())
                .orElse(new Timeline(1));
    }

    /**
     * The report by which the new leader accepts writes under the epoch of the change. One that was promoted and has not answered since
     * leads as well: it may have accepted some. That it is not well is the next question.
     */
    private Optional<AgentReport> leading(LeadershipChange change, InstanceId candidate) {
        var node = seen.node(candidate);
        return node.report()
                .filter(report -> node.isAttached())
                .filter(report ->
                        report.heldEpoch().filter(change.epoch()::equals).isPresent())
                .filter(report -> state.isStandby()
                        ? report.holdsAsStandby()
                        : report.postgres().mayBeWritable());
    }

    /**
     * Whether it is time to try another: not while the candidate holds the key, for then it is the one that may lead, unless its
     * agent says for long that it does not; and not before an orchestrator that has just started has had time to hear of it. A
     * candidate that can be reached has its time from when etcd last changed its mind: before that it could not have come to lead,
     * and once etcd answers again two candidates would race for the key. At once when another has taken it first.
     */
    private Optional<String> failureOf(LeadershipChange change) {
        var other = overtaking(change);
        if (other.isPresent()) {
            return Optional.of(
                    "%s, the candidate of an aborted failover, has acquired the leader key".formatted(other.get()));
        }
        var unreadable = CandidateReplay.failure(state, seen, change);
        if (unreadable.isPresent() || CandidateReplay.advances(state, seen, change, now)) {
            return unreadable;
        }
        var candidate = change.subject();
        var node = seen.node(candidate);
        var holds = seen.isHeldBy(candidate);
        if (holds && (isJustReached(node) || !seen.deniesToLead(candidate, timings.silence(), now))) {
            return Optional.empty();
        }
        if (now.isBefore(deadline(change))) {
            return Optional.empty();
        }
        return Optional.of("%s did not become leader within %d s: %s"
                .formatted(candidate, promotionTimeout(change).toSeconds(), obstacle(node)));
    }

    /** It may hear only now that it shall lead, however long ago that was decided. */
    private boolean isJustReached(NodeView candidate) {
        return now.isBefore(candidate.contact().since().plus(timings.silence()));
    }

    /**
     * Who is tried again, for want of anybody else, has more time with each change that came to nothing: it may have much WAL to recover, and
     * begins anew with that each time.
     */
    private long timesMore(LeadershipChange change) {
        var inVain = state.leader()
                .map(leader -> change.epoch().value() - leader.epoch().value())
                .orElse(1L);
        var isTriedAgain = state.suspicion()
                .filter(suspicion -> suspicion.triedInVain().contains(change.subject()))
                .isPresent();
        if (isTriedAgain) {
            return inVain;
        }
        // The old leader is not remembered as tried: it comes up again after each round of the others.
        return state.isLedBy(change.subject()) ? Math.max(1, inVain - A_ROUND) : 1;
    }

    /** Whoever holds the key of a later epoch than the leader's may have accepted writes, which the candidate would not have. */
    private Optional<InstanceId> overtaking(LeadershipChange change) {
        return FailoverPolicy.heir(state, seen)
                .filter(holder -> !holder.equals(change.subject()))
                .filter(holder -> !seen.deniesToLead(holder, timings.silence(), now));
    }

    private static Instant later(Instant one, Instant other) {
        return one.isBefore(other) ? other : one;
    }

    private boolean isKeyInTheWay(InstanceId candidate) {
        return switch (seen.key()) {
            case LeaderKey.Held held -> !held.holder().equals(candidate.value());
            case LeaderKey.Absent a -> false;
            case LeaderKey.Unknown u -> true;
        };
    }

    private static String obstacle(NodeView node) {
        return node.isAttached()
                ? node.report().flatMap(AgentReport::obstacle).orElse("its agent reports no error")
                : "its agent is unreachable";
    }

    static PhaseDuration phase(Phase phase, Instant from, Instant to) {
        var duration = Duration.between(from, to);
        return new PhaseDuration(phase, duration.isNegative() ? Duration.ZERO : duration);
    }
}
