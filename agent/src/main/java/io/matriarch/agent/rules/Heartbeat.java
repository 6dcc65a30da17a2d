package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Action.SyncStandbys;
import io.matriarch.agent.state.HeartbeatState;
import io.matriarch.agent.state.HeartbeatState.Series;
import io.matriarch.agent.state.HeartbeatState.Write;
import io.matriarch.agent.state.Input;
import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends the primary's heartbeat writes and evaluates them (ADR 11, L7). In quorum mode a write that standbys have
 * acknowledged extends the write deadline as a lease renewal does, so a healthy primary does not need etcd. In both
 * modes a write that does not return shows that commits hang, although the server may answer other queries.
 */
final class Heartbeat {

    /** A synchronous write that takes this long waits for standbys or for the disk; a local write shows which. */
    private static final Duration OVERDUE_AFTER = Duration.ofMillis(500);

    /** An agent that is woken this much later than it asked was itself paused. */
    private static final Duration PAUSED = Duration.ofMillis(500);

    private Heartbeat() {}

    /** The time for which the agent itself was paused does not count as the server's silence. */
    static void discardPause(StepContext step, long lateNanos) {
        if (lateNanos > PAUSED.toNanos()) {
            WriteDeadline.agentWoke(step);
            var heartbeat = step.heartbeat;
            step.heartbeat = heartbeat
                    .withLocal(heartbeat.local().shortenedBy(lateNanos))
                    .withSynchronous(heartbeat.synchronous().shortenedBy(lateNanos));
        }
    }

    static void discardFreeze(StepContext step) {
        var heartbeat = step.heartbeat;
        step.heartbeat = heartbeat
                .withLocal(heartbeat.local().silentFrom(step.now))
                .withSynchronous(heartbeat.synchronous().silentFrom(step.now));
    }

    static void noteProgress(StepContext step) {
        var position = step.server.lastPoll().position();
        if (position.isPresent() && !position.equals(step.heartbeat.flushed())) {
            step.heartbeat = step.heartbeat.flushedTo(position.get(), step.now);
        }
    }

    /** The epoch of a primary in which no commit has been acknowledged yet. */
    static Optional<Epoch> awaitsFirstWrite(StepContext step) {
        return goal(step)
                .filter(goal -> goal.upstream().isEmpty() && step.server.isUp() && step.server.mayWrite())
                .map(Lead::epoch)
                .filter(step.heartbeat.acknowledgedIn()::isBefore);
    }

    static void write(StepContext step) {
        if (!step.server.isUp()) {
            step.heartbeat = step.heartbeat.ended(step.now);
            return;
        }
        var goal = goal(step);
        if (goal.isEmpty() || !step.server.lastPoll().isWritable() || step.server.mustKill()) {
            return;
        }
        var syncStandbys = syncStandbys(step, goal.get());
        if (syncStandbys.isPresent() && isDue(step, step.heartbeat.synchronous())) {
            step.heartbeat = step.heartbeat.withSynchronous(
                    sent(step, step.heartbeat.synchronous(), syncStandbys, FailoverDelay.QUORUM_HEARTBEAT));
        }
        var inDoubt = awaitsStandbys(step);
        if ((syncStandbys.isEmpty() || inDoubt) && isDue(step, step.heartbeat.local())) {
            step.heartbeat = step.heartbeat.withLocal(
                    sent(step, step.heartbeat.local(), Optional.empty(), FailoverDelay.PLAIN_HEARTBEAT));
        }
    }

    /** Whether a heartbeat write is overdue, as it is once a failover has detached the synchronous standbys. */
    static boolean awaitsStandbys(StepContext step) {
        return isSilentFor(step, step.heartbeat.synchronous(), OVERDUE_AFTER);
    }

    private static boolean isDue(StepContext step, Series line) {
        return line.isIdle() && step.isDueBeforeNextPoll(line.notBefore());
    }

    private static Series sent(StepContext step, Series line, Optional<SyncStandbys> syncStandbys, Duration beat) {
        var flight = new Write(step.nextId(), syncStandbys);
        step.act(new Action.WriteHeartbeat(flight.id(), syncStandbys));
        return line.sent(flight, step.now, step.in(beat));
    }

    private static Optional<Lead> goal(StepContext step) {
        return step.persisted.assignment().isPresent()
                        && step.persisted.assignment().get() instanceof Lead lead
                ? Optional.of(lead)
                : Optional.empty();
    }

    /**
     * The set that PostgreSQL waits for, if all sets in force are known and none is empty. A successor then has to
     * detach standbys of each of them first.
     */
    private static Optional<SyncStandbys> syncStandbys(StepContext step, Lead goal) {
        return step.sync
                .recordedFor(goal.epoch())
                .filter(_ -> goal.quorum().isPresent())
                .map(StoredStandbys::record)
                .filter(record -> !record.inForce().contains(StandbySet.NONE))
                .filter(record -> step.sync.isApplied(record.epoch(), record.current()))
                .map(record -> new SyncStandbys(record.epoch(), record.current()))
                .or(() -> step.persisted
                        .waiver()
                        .filter(waiver -> !waiver.standbys().isEmpty())
                        .map(waiver -> new SyncStandbys(waiver.epoch(), waiver.standbys())));
    }

    /** Whether a commit proves that there is no other primary. */
    static boolean isExtendedByStandbys(StepContext step, Lead goal) {
        return syncStandbys(step, goal).isPresent() && !step.server.deadline().isFrozen();
    }

    static void ended(StepContext step, Input.HeartbeatEnded ended) {
        // A server that returns an error does not hang.
        var answered = !(ended.outcome() instanceof Outcome.TimedOut);
        var heartbeat = step.heartbeat;
        if (heartbeat.local().has(ended.id())) {
            step.heartbeat = heartbeat.withLocal(heartbeat.local().returned(answered));
            if (ended.outcome() instanceof Outcome.Done && waitsForNoStandby(step)) {
                // No synchronous write follows that would end the wait for the last standby.
                step.heartbeat = step.heartbeat
                        .withSynchronous(heartbeat.synchronous().returned(true))
                        .withAcknowledgedIn(step.persisted.accepted());
            }
        } else if (heartbeat.synchronous().has(ended.id())) {
            var syncStandbys = heartbeat.synchronous().pending().flatMap(Write::count);
            var done = ended.outcome() instanceof Outcome.Done;
            step.heartbeat = heartbeat.withSynchronous(heartbeat.synchronous().returned(answered));
            if (done) {
                step.heartbeat = step.heartbeat.withLocal(step.heartbeat.local().returned(true));
            }
            if (done && syncStandbys.equals(goal(step).flatMap(goal -> syncStandbys(step, goal)))) {
                extendDeadline(step, syncStandbys.orElseThrow(), ended.sentNanos());
            }
        }
    }

    private static void extendDeadline(StepContext step, SyncStandbys syncStandbys, long sentNanos) {
        var until =
                LeaseRules.deadlineAfter(step, sentNanos, step.config.lease().ttl());
        step.heartbeat = step.heartbeat.extending(syncStandbys.epoch(), until).withAcknowledgedIn(syncStandbys.epoch());
        Isolation.confirmed(step);
    }

    /** All members have acknowledged a failsafe request, which extends the write deadline as a synchronous commit does. */
    static void failsafeConfirmed(StepContext step, Epoch epoch, long untilNanos) {
        step.heartbeat = step.heartbeat.extending(epoch, untilNanos);
    }

    static void failsafeWithdrawn(StepContext step) {
        step.heartbeat = step.heartbeat.withoutExtension();
    }

    static void leadershipEnded(StepContext step) {
        step.heartbeat = HeartbeatState.silent(step.now);
    }

    private static boolean waitsForNoStandby(StepContext step) {
        return goal(step)
                .filter(goal -> goal.quorum().isEmpty() || step.sync.isApplied(goal.epoch(), StandbySet.NONE))
                .isPresent();
    }

    /** What the heartbeat writes show of a writable server. */
    static Optional<HealthCondition> healthCondition(StepContext step) {
        if (!step.server.lastPoll().isWritable()) {
            return Optional.empty();
        }
        if (commitsHang(step)) {
            return Optional.of(HealthCondition.COMMITS_HANG);
        }
        var waits =
                isSilentFor(step, step.heartbeat.synchronous(), step.timings().silence())
                        || SyncStandbyRules.standbysHoldCommits(step);
        return waits && !commitsAreLate(step) ? Optional.of(HealthCondition.COMMITS_WAIT) : Optional.empty();
    }

    /** Whether no commit has returned and no WAL has been flushed for longer than load explains. */
    static boolean commitsHang(StepContext step) {
        return commitsHangFor(step, step.timings().tolerance());
    }

    /** The same for a shorter time, which is enough not to wait for a server that is about to be replaced. */
    static boolean commitsAreLate(StepContext step) {
        return commitsHangFor(step, step.timings().silence());
    }

    static boolean commitsHangFor(StepContext step, Duration time) {
        return isSilentFor(step, step.heartbeat.local(), time);
    }

    private static boolean isSilentFor(StepContext step, Series line, Duration time) {
        return line.silentSince()
                .filter(since -> step.isDue(since + time.toNanos()))
                .isPresent();
    }
}
