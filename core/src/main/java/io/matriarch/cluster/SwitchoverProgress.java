package io.matriarch.cluster;

import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.common.Endings;
import io.matriarch.cluster.internal.common.MembershipProgress;
import io.matriarch.cluster.internal.common.SwitchoverLease;
import io.matriarch.cluster.internal.drain.Drain;
import io.matriarch.failover.LeaderCondition;
import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.event.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverPrepared;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;

/** The phases of a switchover: checkpoint and drain, demotion, promotion. */
final class SwitchoverProgress implements ChangeProgress {

    /** Timeout of the checkpoint that precedes the primary's shutdown. */
    private static final Duration CHECKPOINT = Duration.ofMinutes(5);

    private final ClusterState state;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Switchover change;
    private final CandidateProgress candidate;

    SwitchoverProgress(ClusterState state, Observations seen, Instant now, LeadershipChange.Switchover change) {
        this.state = state;
        this.seen = seen;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, seen, now, change);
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
            return since.plus(CHECKPOINT).plus(drain().longest());
        }
        return change.stoppedAt().isEmpty() ? since.plus(timings.demotion()) : candidate.promotionDeadline(since);
    }

    /** The primary serves during its checkpoint, so an abort in this phase interrupts no write. */
    private Reaction onPreparation() {
        var leader = state.leader().orElseThrow();
        var isWell = switch (LeaderCondition.of(state, leader, seen, timings, now)) {
            case LeaderCondition.Well _, LeaderCondition.Working _ -> true;
            // A switchover from a full disk loses nothing, and the failover that would follow its abort might.
            case LeaderCondition.Unhealthy unhealthy -> unhealthy.trouble() == LeaderCondition.Trouble.NO_ROOM;
            case LeaderCondition.Stopped _, LeaderCondition.Unreachable _ -> false;
        };
        if (!isWell) {
            return abandon("the primary is no longer healthy");
        }
        var withoutEtcd = lease().obstacle();
        if (withoutEtcd.isPresent()) {
            return abandon(withoutEtcd.get());
        }
        var checkpoint = seen.node(change.from()).word().flatMap(word -> word.outcomeOf(change.operation()));
        var awaitsCheckpoint = checkpoint.isEmpty() && !drain().cannotCheckpoint();
        if (awaitsCheckpoint || !drain().allowsStop()) {
            // The synchronous set does not change during a switchover.
            if (!SyncPolicy.of(state.settings()).equals(SyncPolicy.DEFAULT)
                    && seen.node(change.from())
                            .word()
                            .filter(report -> report.commitsWait() || CommitWait.awaitsFirstStandby(seen, leader))
                            .isPresent()
                    && state.standbys().standbys().stream().anyMatch(id -> !Streaming.isConfirmed(state, seen, id))) {
                return abandon("commits wait for a synchronous standby");
            }
        }
        if (awaitsCheckpoint) {
            return now.isBefore(deadline())
                    ? Reaction.none()
                    : abandon("the primary did not complete a checkpoint within %d s".formatted(CHECKPOINT.toSeconds()));
        }
        var failure = checkpoint
                .flatMap(AgentReport.Outcome::failure)
                .filter(_ -> !drain().fleesFault());
        if (failure.isPresent()) {
            return abandon("the checkpoint on the primary failed: " + failure.get());
        }
        var damage = seen.node(change.to()).storage().damage();
        if (damage.isPresent()) {
            return abandon(change.to() + " has " + damage.get().sentence());
        }
        if (Streaming.isConfirmedNow(state, seen, change.to(), now)) {
            if (!lease().allowsStop()) {
                return now.isBefore(deadline())
                        ? Reaction.none()
                        : abandon(change.from() + " cannot renew its lease in etcd");
            }
            var events = drain()
                    .then(
                            List.of(new SwitchoverPrepared(change.operation(), change.from(), now)),
                            why -> abandon(why).events());
            return events.isEmpty() && !now.isBefore(deadline())
                    ? abandon("the primary did not drain its clients in time")
                    : new Reaction(events, new TreeSet<>());
        }
        // A candidate that reconnects, as after a change of the durability mode, is back in a moment. Waiting for it
        // interrupts no write.
        return MembershipProgress.isOutOfTouch(state, seen, seen.node(change.to()), timings, now)
                        || !now.isBefore(deadline())
                ? abandon(change.to() + " no longer streams from the primary")
                : Reaction.none();
    }

    private Reaction onDemotion() {
        if (hasPartedFromTheLeader()) {
            return abandonParted();
        }
        var since = change.preparedAt().orElse(change.startedAt());
        var node = seen.node(change.from());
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
            return abandon(expiry.get());
        }
        return now.isBefore(deadline())
                ? Reaction.none()
                : abandon("the primary did not shut down within %d s"
                                .formatted(timings.demotion().toSeconds()));
    }

    private Reaction onPromotion(LeadershipChange.StoppedAt stopped) {
        var prepared = change.preparedAt().orElse(change.startedAt());
        var leads = candidate.promotedTimeline();
        if (leads.isPresent()) {
            return Reaction.of(new SwitchoverCompleted(
                    change.operation(),
                    change.epoch(),
                    change.to(),
                    leads.get(),
                    List.of(
                            CandidateProgress.phase(Phase.CHECKPOINT, change.startedAt(), prepared),
                            CandidateProgress.phase(Phase.STOP, prepared, stopped.at()),
                            CandidateProgress.phase(Phase.PROMOTE, stopped.at(), now)),
                    now));
        }
        if (hasPartedFromTheLeader()) {
            return abandonParted();
        }
        return candidate.failureOf(deadline()).map(why -> abandon(why)).orElseGet(Reaction::none);
    }

    /**
     * Whether the candidate was promoted outside Matriarch: it is on a later timeline, and neither it nor etcd says
     * that it has held the leader key. It can never receive what the primary has written since.
     */
    private boolean hasPartedFromTheLeader() {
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

    private Reaction abandonParted() {
        return abandon(change.to() + " is on a timeline of its own: it was promoted outside Matriarch");
    }

    private Drain drain() {
        return new Drain(DecisionContext.preview(state, seen, now), change.operation(), change.from());
    }

    private SwitchoverLease lease() {
        return new SwitchoverLease(DecisionContext.preview(state, seen, now), change);
    }

    private Reaction abandon(String why) {
        return Reaction.of(Endings.abandoned(change, why, now).orElseThrow());
    }
}
