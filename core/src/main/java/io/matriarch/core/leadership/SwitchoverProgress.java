package io.matriarch.core.leadership;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.CommitWait;
import io.matriarch.core.replication.MembershipProgress;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;

/** The phases of a switchover: checkpoint and drain, demotion, promotion. */
final class SwitchoverProgress implements ChangeProgress {

    /** Timeout of the checkpoint that precedes the primary's shutdown. */
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);

    private final ClusterState state;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Switchover change;
    private final CandidateProgress candidate;

    SwitchoverProgress(ClusterState state, Observations observed, Instant now, LeadershipChange.Switchover change) {
        this.state = state;
        this.observed = observed;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, observed, now, change);
    }

    @Override
    public Reaction react() {
        return change.stoppedAt()
                .map(this::onPromotion)
                .orElseGet(() -> change.isBeingPrepared() ? onPreparation() : onDemotion());
    }

    @Override
    public Instant deadline() {
        var since = candidate.phaseStart();
        if (change.isBeingPrepared()) {
            return since.plus(CHECKPOINT_TIMEOUT).plus(drain().longest());
        }
        return change.stoppedAt().isEmpty() ? since.plus(timings.demotion()) : candidate.promotionDeadline(since);
    }

    /** The primary serves during its checkpoint, so an abort in this phase interrupts no write. */
    private Reaction onPreparation() {
        var leader = state.leader().orElseThrow();
        var isHealthy = switch (LeaderCondition.of(state, leader, observed, timings, now)) {
            case LeaderCondition.Healthy _, LeaderCondition.Pending _ -> true;
            // A switchover from a full disk loses nothing, and the failover that would follow its abort might.
            case LeaderCondition.Unhealthy unhealthy -> unhealthy.cause() == LeaderCondition.Cause.DISK_FULL;
            case LeaderCondition.Stopped _, LeaderCondition.Unreachable _ -> false;
        };
        if (!isHealthy) {
            return abort("the primary is no longer healthy");
        }
        var withoutEtcd = lease().obstacle();
        if (withoutEtcd.isPresent()) {
            return abort(withoutEtcd.get());
        }
        var checkpoint =
                observed.node(change.from()).currentReport().flatMap(word -> word.outcomeOf(change.operation()));
        var awaitsCheckpoint = checkpoint.isEmpty() && !drain().cannotCheckpoint();
        if (awaitsCheckpoint || !drain().allowsStop()) {
            // The synchronous set does not change during a switchover.
            if (!SyncPolicy.of(state.settings()).equals(SyncPolicy.DEFAULT)
                    && observed.node(change.from())
                            .currentReport()
                            .filter(report -> report.commitsWait() || CommitWait.awaitsFirstStandby(observed, leader))
                            .isPresent()
                    && state.standbys().standbys().stream()
                            .anyMatch(id -> !Streaming.isConfirmed(state, observed, id))) {
                return abort("commits wait for a synchronous standby");
            }
        }
        if (awaitsCheckpoint) {
            return now.isBefore(deadline())
                    ? Reaction.none()
                    : abort("the primary did not complete a checkpoint within %d s"
                            .formatted(CHECKPOINT_TIMEOUT.toSeconds()));
        }
        var failure = checkpoint.flatMap(AgentReport.Outcome::failure).filter(_ -> !drain().isCausedByFault());
        if (failure.isPresent()) {
            return abort("the checkpoint on the primary failed: " + failure.get());
        }
        var damage = observed.node(change.to()).storage().damage();
        if (damage.isPresent()) {
            return abort(change.to() + " has " + damage.get().sentence());
        }
        if (Streaming.isConfirmedNow(state, observed, change.to(), now)) {
            if (!lease().allowsStop()) {
                return now.isBefore(deadline())
                        ? Reaction.none()
                        : abort(change.from() + " cannot renew its lease in etcd");
            }
            var events = drain().then(
                            List.of(new SwitchoverPrepared(change.operation(), change.from(), now, drain().lasted())),
                            why -> abort(why).events());
            return events.isEmpty() && !now.isBefore(deadline())
                    ? abort("the primary did not drain its clients in time")
                    : new Reaction(events, new TreeSet<>());
        }
        // A candidate that reconnects, as after a change of the durability mode, is back in a moment. Waiting for it
        // interrupts no write.
        return MembershipProgress.hasStoppedStreaming(state, observed, observed.node(change.to()), timings, now)
                        || !now.isBefore(deadline())
                ? abort(change.to() + " no longer streams from the primary")
                : Reaction.none();
    }

    private Reaction onDemotion() {
        if (wasPromotedByHand()) {
            return abortAfterManualPromotion();
        }
        var since = change.preparedAt().orElse(change.startedAt());
        var node = observed.node(change.from());
        var end = node.report()
                .filter(report -> node.reportedAfter(since))
                .filter(report -> !report.accepted().isBefore(change.epoch()))
                .map(AgentReport::postgres)
                .filter(PostgresReport::isStopped)
                // It releases the leader key meanwhile, and the candidate acquires it once it is free.
                .flatMap(PostgresReport::position);
        if (end.isPresent()) {
            return Reaction.of(new SwitchoverLeaderStopped(change.operation(), change.from(), end.get(), now));
        }
        var expiry = lease().expiry();
        if (expiry.isPresent()) {
            return abort(expiry.get());
        }
        return now.isBefore(deadline())
                ? Reaction.none()
                : abort("the primary did not shut down within %d s"
                        .formatted(timings.demotion().toSeconds()));
    }

    private Reaction onPromotion(LeadershipChange.StoppedAt stopped) {
        var prepared = change.preparedAt().orElse(change.startedAt());
        var timeline = candidate.promotedTimeline();
        if (timeline.isPresent()) {
            return Reaction.of(new SwitchoverCompleted(
                    change.operation(),
                    change.epoch(),
                    change.to(),
                    timeline.get(),
                    List.of(
                            CandidateProgress.phase(Phase.CHECKPOINT, change.startedAt(), prepared),
                            CandidateProgress.phase(Phase.STOP, prepared, stopped.at()),
                            CandidateProgress.phase(Phase.PROMOTE, stopped.at(), now)),
                    now));
        }
        if (wasPromotedByHand()) {
            return abortAfterManualPromotion();
        }
        return candidate.failureOf(deadline()).map(why -> abort(why)).orElseGet(Reaction::none);
    }

    /**
     * Whether the candidate was promoted outside Matriarch: it is on a later timeline, and neither it nor etcd says
     * that it has held the leader key. It can never receive what the primary has written since.
     */
    private boolean wasPromotedByHand() {
        var leader = state.leader().orElseThrow();
        return !state.isStandby()
                && !(observed.key() instanceof LeaderKey.Unknown)
                && observed.recordedEpoch().isBefore(change.epoch())
                && observed.node(change.to())
                        .report()
                        .filter(report -> report.heldEpoch().isEmpty())
                        .map(AgentReport::postgres)
                        .flatMap(PostgresReport::timeline)
                        .filter(own -> own.compareTo(leader.timeline()) > 0)
                        .isPresent();
    }

    private Reaction abortAfterManualPromotion() {
        return abort(change.to() + " is on a timeline of its own: it was promoted outside Matriarch");
    }

    private Drain drain() {
        return new Drain(DecisionContext.preview(state, observed, now), change.operation(), change.from());
    }

    private SwitchoverLease lease() {
        return new SwitchoverLease(DecisionContext.preview(state, observed, now), change);
    }

    private Reaction abort(String why) {
        return Reaction.of(OperationEndings.aborted(change, why, now).orElseThrow());
    }
}
