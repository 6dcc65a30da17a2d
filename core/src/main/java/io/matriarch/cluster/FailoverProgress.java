package io.matriarch.cluster;

import io.matriarch.cluster.internal.backup.RestoreProgress;
import io.matriarch.cluster.internal.command.Promotion;
import io.matriarch.cluster.internal.common.Endings;
import io.matriarch.failover.Observations;
import io.matriarch.failover.Room;
import io.matriarch.failover.Timings;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Optional;

/** The promotion of the candidate of a failover, and the reasons to abort it. */
final class FailoverProgress implements ChangeProgress {

    private final ClusterState state;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Failover change;
    private final CandidateProgress candidate;

    FailoverProgress(ClusterState state, Observations seen, Instant now, LeadershipChange.Failover change) {
        this.state = state;
        this.seen = seen;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, seen, now, change);
    }

    @Override
    public Reaction react() {
        var leads = candidate.promotedTimeline();
        var system = RestoreProgress.systemRestored(state, change, now);
        if (leads.isPresent() && (system.isEmpty() || seen.node(change.to()).isAttached())) {
            var promoted = FirstWrite.promoted(state, seen, change, leads.get(), now);
            return system.map(restored -> Reaction.of(restored, promoted)).orElseGet(() -> Reaction.of(promoted));
        }
        var failure = candidate.failureOf(deadline());
        var again = Promotion.again(state, seen, change, failure, now);
        if (again.isPresent()) {
            return Reaction.of(again.get());
        }
        var back = replaced().filter(_ -> change.restored().isEmpty()).filter(this::isBack);
        return revocationOverrun()
                .or(() -> Promotion.overtaken(state, seen, change))
                .or(() -> back.map("%s accepts writes again and has not received the new epoch"::formatted))
                .or(() -> replaced()
                        .filter(this::hasLedOn)
                        .map("%s has restarted in the meantime and may have accepted writes"::formatted))
                .or(() -> found().outrun())
                .or(() -> failure.filter(_ -> !Promotion.outlastsItsTimeout(state, seen, change)))
                .map(this::abandon)
                .orElseGet(Reaction::none);
    }

    @Override
    public Instant deadline() {
        return candidate.promotionDeadline(CandidateProgress.later(begunAt(), candidate.phaseStart()));
    }

    @Override
    public boolean mayBeTold() {
        return found().isDue();
    }

    /**
     * Whether {@code id} is the primary to be replaced, holds the leader key, and has not reported since it was lost.
     * It may be back and accept writes that the candidate lacks. It reports that on reconnecting, and the failover is
     * then aborted ({@link #isBack}).
     */
    boolean isToBeHeardFirst(InstanceId id) {
        return replaced()
                .filter(id::equals)
                .filter(_ -> state.suspicion().isPresent() && seen.isHeldBy(id))
                .map(seen::node)
                .filter(node -> node.word().isEmpty())
                .filter(node -> !node.isAttached()
                        || now.isBefore(node.contact()
                                .since()
                                .plus(timings.silence())))
                .isPresent();
    }

    private FoundFailover found() {
        return new FoundFailover(state, seen, timings, now, change, replaced());
    }

    /**
     * The old primary, if it has to be fenced: not if it is the candidate, nor if its synchronous standbys have
     * detached.
     */
    private Optional<InstanceId> replaced() {
        return state.leader()
                .map(Leadership::instance)
                .filter(leader ->
                        !leader.equals(change.to()) && change.revokedAt().isEmpty());
    }

    /**
     * Whether the suspected primary accepts writes under its lease again and has not received the new epoch. Its agent
     * restarts it in place if the decision takes too long to arrive.
     */
    private boolean isBack(InstanceId leader) {
        return state.suspicion().isPresent()
                && seen.isHeldBy(leader)
                && !Room.isSpent(seen.node(leader))
                && seen.node(leader)
                        .word()
                        .filter(word -> word.servesWrites() && word.accepted().isBefore(change.epoch()))
                        .isPresent();
    }

    /**
     * Whether the suspected primary has renewed its claim in etcd after the candidate was chosen by its last WAL
     * position, and reports neither a stopped server nor the new epoch.
     */
    private boolean hasLedOn(InstanceId leader) {
        var isSaid = change.affirmedAt()
                .flatMap(then -> seen.affirmedAt().filter(last -> !last.equals(then)))
                .filter(_ -> seen.recordedEpoch().isBefore(change.epoch()))
                // The claim may be that of the candidate itself, from an aborted attempt.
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

    /** After a restore a healthy primary has to shut down first, with its shutdown checkpoint. */
    private Instant begunAt() {
        return change.restored().isPresent() ? change.startedAt().plus(timings.demotion()) : change.startedAt();
    }

    /**
     * If the synchronous set in etcd has changed since the standbys were counted, the candidate can no longer acquire
     * the leader key.
     */
    private Optional<String> revocationOverrun() {
        return change.revokedAt()
                .filter(_ -> !seen.isHeldBy(change.to()))
                .flatMap(basis -> seen.key().standbys().filter(stored -> stored.revision() != basis))
                .filter(stored -> !stored.record().epoch().equals(change.epoch()))
                .map(_ -> "the synchronous standby set in etcd changed after the standbys were detached");
    }

    private Reaction abandon(String why) {
        return Reaction.of(Endings.abandoned(change, why, now).orElseThrow());
    }
}
