package io.matriarch.core.leadership;

import io.matriarch.core.backup.RestoreProgress;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.observation.FreeSpace;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Optional;

/** The promotion of the candidate of a failover, and the reasons to abort it. */
final class FailoverProgress implements ChangeProgress {

    private final ClusterState state;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Failover change;
    private final CandidateProgress candidate;

    FailoverProgress(ClusterState state, Observations observed, Instant now, LeadershipChange.Failover change) {
        this.state = state;
        this.observed = observed;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, observed, now, change);
    }

    @Override
    public Reaction react() {
        var timeline = candidate.promotedTimeline();
        var system = RestoreProgress.systemRestored(state, change, now);
        if (timeline.isPresent()
                && (system.isEmpty() || observed.node(change.to()).isAttached())) {
            var promoted = FirstWrite.promoted(state, observed, change, timeline.get(), now);
            return system.map(restored -> Reaction.of(restored, promoted)).orElseGet(() -> Reaction.of(promoted));
        }
        var failure = candidate.failureOf(deadline());
        var again = Promotion.retry(state, observed, change, failure, now);
        if (again.isPresent()) {
            return Reaction.of(again.get());
        }
        var back = primaryToFence().filter(_ -> change.restored().isEmpty()).filter(this::servesAgain);
        return syncSetChange()
                .or(() -> Promotion.overtaken(state, observed, change))
                .or(() -> back.map("%s accepts writes again and has not received the new epoch"::formatted))
                .or(() -> primaryToFence()
                        .filter(this::hasRenewedClaim)
                        .map("%s has restarted in the meantime and may have accepted writes"::formatted))
                .or(() -> recovered().whyCandidateIsBehind())
                .or(() -> failure.filter(_ -> !Promotion.outlastsItsTimeout(state, observed, change)))
                .map(this::abort)
                .orElseGet(Reaction::none);
    }

    @Override
    public Instant deadline() {
        return candidate.promotionDeadline(CandidateProgress.later(promotableFrom(), candidate.phaseStart()));
    }

    @Override
    public boolean maySendAssignments() {
        return recovered().mayBeTold();
    }

    /**
     * Whether {@code id} is the primary to be replaced, holds the leader key, and has not reported since it was lost.
     * It may be back and accept writes that the candidate lacks. It reports that on reconnecting, and the failover is
     * then aborted ({@link #servesAgain}).
     */
    boolean awaitsOldPrimaryReport(InstanceId id) {
        return primaryToFence()
                .filter(id::equals)
                .filter(_ -> state.suspicion().isPresent() && observed.isHeldBy(id))
                .map(observed::node)
                .filter(node -> node.currentReport().isEmpty())
                .filter(node -> !node.isAttached()
                        || now.isBefore(node.contact().since().plus(timings.silence())))
                .isPresent();
    }

    private RecoveredFailover recovered() {
        return new RecoveredFailover(state, observed, timings, now, change, primaryToFence());
    }

    /**
     * The old primary, if it has to be fenced: not if it is the candidate, nor if its synchronous standbys have
     * detached.
     */
    private Optional<InstanceId> primaryToFence() {
        return state.leader()
                .map(Leadership::instance)
                .filter(leader ->
                        !leader.equals(change.to()) && change.revokedAt().isEmpty());
    }

    /**
     * Whether the suspected primary accepts writes under its lease again and has not received the new epoch. Its agent
     * restarts it in place if the decision takes too long to arrive.
     */
    private boolean servesAgain(InstanceId leader) {
        return state.suspicion().isPresent()
                && observed.isHeldBy(leader)
                && !FreeSpace.isExhausted(observed.node(leader))
                && observed.node(leader)
                        .currentReport()
                        .filter(word -> word.servesWrites() && word.accepted().isBefore(change.epoch()))
                        .isPresent();
    }

    /**
     * Whether the suspected primary has renewed its claim in etcd after the candidate was chosen by its last WAL
     * position, and reports neither a stopped server nor the new epoch.
     */
    private boolean hasRenewedClaim(InstanceId leader) {
        var isRenewed = change.affirmedAt()
                .flatMap(then -> observed.affirmedAt().filter(last -> !last.equals(then)))
                .filter(_ -> observed.recordedEpoch().isBefore(change.epoch()))
                // The claim may be that of the candidate itself, from an aborted attempt.
                .filter(_ -> !observed.isHeldBy(change.to()))
                .isPresent();
        return isRenewed
                && state.suspicion().isPresent()
                && observed.node(leader)
                        .currentReport()
                        .filter(word ->
                                word.postgres().isStopped() || !word.accepted().isBefore(change.epoch()))
                        .isEmpty();
    }

    /** After a restore a healthy primary has to shut down first, with its shutdown checkpoint. */
    private Instant promotableFrom() {
        return change.restored().isPresent() ? change.startedAt().plus(timings.demotion()) : change.startedAt();
    }

    /**
     * If the synchronous set in etcd has changed since the standbys were counted, the candidate can no longer acquire
     * the leader key.
     */
    private Optional<String> syncSetChange() {
        return change.revokedAt()
                .filter(_ -> !observed.isHeldBy(change.to()))
                .flatMap(basis -> observed.key().standbys().filter(stored -> stored.revision() != basis))
                .filter(stored -> !stored.record().epoch().equals(change.epoch()))
                .map(_ -> "the synchronous standby set in etcd changed after the standbys were detached");
    }

    private Reaction abort(String why) {
        return Reaction.of(OperationEndings.aborted(change, why, now).orElseThrow());
    }
}
