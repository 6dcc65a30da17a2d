package io.matriarch.agent;

import io.matriarch.agent.Action.Count;
import io.matriarch.agent.Canary.Flight;
import io.matriarch.agent.Canary.Line;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.failover.internal.FailoverDelay;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends the primary's heartbeat writes and evaluates them (ADR 11, L7). In quorum mode a write that standbys have
 * acknowledged extends the write deadline as a lease renewal does, so a healthy primary does not need etcd. In both
 * modes a write that does not return shows that commits hang, although the server may answer other queries.
 */
final class Singing {

    /** A synchronous write that takes this long waits for standbys or for the disk; a local write shows which. */
    private static final Duration DOUBT = Duration.ofMillis(500);

    /** An agent that is woken this much later than it asked was itself paused. */
    private static final Duration PAUSED = Duration.ofMillis(500);

    private Singing() {}

    /** The time for which the agent itself was paused does not count as the server's silence. */
    static void discardPause(Turn turn, long lateNanos) {
        if (lateNanos > PAUSED.toNanos()) {
            WriteDeadline.agentWoke(turn);
            var canary = turn.canary;
            turn.canary = canary.withPlain(canary.plain().shortenedBy(lateNanos))
                    .withCounted(canary.counted().shortenedBy(lateNanos));
        }
    }

    static void discardFreeze(Turn turn) {
        var canary = turn.canary;
        turn.canary = canary.withPlain(canary.plain().silentFrom(turn.now))
                .withCounted(canary.counted().silentFrom(turn.now));
    }

    static void noteProgress(Turn turn) {
        var position = turn.server.seen().position();
        if (position.isPresent() && !position.equals(turn.canary.flushed())) {
            turn.canary = turn.canary.flushedTo(position.get(), turn.now);
        }
    }

    /** The epoch of a primary in which no commit has been acknowledged yet. */
    static Optional<Epoch> awaitsFirstWrite(Turn turn) {
        return goal(turn)
                .filter(goal -> goal.upstream().isEmpty() && turn.server.isUp() && turn.server.mayWrite())
                .map(Lead::epoch)
                .filter(turn.canary.acknowledgedIn()::isBefore);
    }

    static void sing(Turn turn) {
        if (!turn.server.isUp()) {
            turn.canary = turn.canary.ended(turn.now);
            return;
        }
        var goal = goal(turn);
        if (goal.isEmpty() || !turn.server.seen().isWritable() || turn.server.doomed()) {
            return;
        }
        var count = count(turn, goal.get());
        if (count.isPresent() && isToSing(turn, turn.canary.counted())) {
            turn.canary =
                    turn.canary.withCounted(sent(turn, turn.canary.counted(), count, FailoverDelay.QUORUM_HEARTBEAT));
        }
        var inDoubt = awaitsStandbys(turn);
        if ((count.isEmpty() || inDoubt) && isToSing(turn, turn.canary.plain())) {
            turn.canary = turn.canary.withPlain(
                    sent(turn, turn.canary.plain(), Optional.empty(), FailoverDelay.PLAIN_HEARTBEAT));
        }
    }

    /** Whether a heartbeat write is overdue, as it is once a failover has detached the synchronous standbys. */
    static boolean awaitsStandbys(Turn turn) {
        return isSilentFor(turn, turn.canary.counted(), DOUBT);
    }

    private static boolean isToSing(Turn turn, Line line) {
        return line.mayHaveMore() && turn.isDueBeforeTheNextLook(line.notBefore());
    }

    private static Line sent(Turn turn, Line line, Optional<Count> count, Duration beat) {
        var flight = new Flight(turn.nextId(), count);
        turn.act(new Action.Sing(flight.id(), count));
        return line.sent(flight, turn.now, turn.in(beat));
    }

    private static Optional<Lead> goal(Turn turn) {
        return turn.pledge.assignment().isPresent() && turn.pledge.assignment().get() instanceof Lead lead
                ? Optional.of(lead)
                : Optional.empty();
    }

    /**
     * The set that PostgreSQL waits for, if all sets in force are known and none is empty. A successor then has to
     * detach standbys of each of them first.
     */
    private static Optional<Count> count(Turn turn, Lead goal) {
        return turn.acknowledging
                .recordedFor(goal.epoch())
                .filter(_ -> goal.quorum().isPresent())
                .map(StoredStandbys::record)
                .filter(record -> !record.inForce().contains(StandbySet.NONE))
                .filter(record -> turn.acknowledging.counts(record.epoch(), record.current()))
                .map(record -> new Count(record.epoch(), record.current()))
                .or(() -> turn.pledge
                        .waiver()
                        .filter(waiver -> !waiver.standbys().isEmpty())
                        .map(waiver -> new Count(waiver.epoch(), waiver.standbys())));
    }

    /** Whether a commit proves that there is no other primary. */
    static boolean isVouchedForByStandbys(Turn turn, Lead goal) {
        return count(turn, goal).isPresent() && !turn.server.deadline().isFrozen();
    }

    static void sung(Turn turn, Input.Sung sung) {
        // A server that returns an error does not hang.
        var answered = !(sung.outcome() instanceof Outcome.TimedOut);
        var canary = turn.canary;
        if (canary.plain().has(sung.id())) {
            turn.canary = canary.withPlain(canary.plain().landed(answered));
            if (sung.outcome() instanceof Outcome.Done && waitsForNoStandby(turn)) {
                // No synchronous write follows that would end the wait for the last standby.
                turn.canary = turn.canary
                        .withCounted(canary.counted().landed(true))
                        .withAcknowledgedIn(turn.pledge.accepted());
            }
        } else if (canary.counted().has(sung.id())) {
            var count = canary.counted().flight().flatMap(Flight::count);
            var done = sung.outcome() instanceof Outcome.Done;
            turn.canary = canary.withCounted(canary.counted().landed(answered));
            if (done) {
                turn.canary = turn.canary.withPlain(turn.canary.plain().landed(true));
            }
            if (done && count.equals(goal(turn).flatMap(goal -> count(turn, goal)))) {
                vouched(turn, count.orElseThrow(), sung.sentNanos());
            }
        }
    }

    private static void vouched(Turn turn, Count count, long sentNanos) {
        var until =
                LeaseKeeping.authorityOf(turn, sentNanos, turn.config.lease().ttl());
        turn.canary = turn.canary.vouching(count.epoch(), until).withAcknowledgedIn(count.epoch());
        Isolation.confirmed(turn);
    }

    /** All members have acknowledged a failsafe request, which extends the write deadline as a synchronous commit does. */
    static void failsafeConfirmed(Turn turn, Epoch epoch, long untilNanos) {
        turn.canary = turn.canary.vouching(epoch, untilNanos);
    }

    static void failsafeWithdrawn(Turn turn) {
        turn.canary = turn.canary.vouchedForNoMore();
    }

    static void leadershipEnded(Turn turn) {
        turn.canary = Canary.silent(turn.now);
    }

    private static boolean waitsForNoStandby(Turn turn) {
        return goal(turn)
                .filter(goal -> goal.quorum().isEmpty() || turn.acknowledging.counts(goal.epoch(), StandbySet.NONE))
                .isPresent();
    }

    /** What the heartbeat writes show of a writable server. */
    static Optional<Ailment> ailment(Turn turn) {
        if (!turn.server.seen().isWritable()) {
            return Optional.empty();
        }
        if (commitsHang(turn)) {
            return Optional.of(Ailment.COMMITS_HANG);
        }
        var waits = isSilentFor(turn, turn.canary.counted(), turn.timings().silence())
                || Acknowledgements.standbysHoldCommits(turn);
        return waits && !commitsAreLate(turn) ? Optional.of(Ailment.COMMITS_WAIT) : Optional.empty();
    }

    /** Whether no commit has returned and no WAL has been flushed for longer than load explains. */
    static boolean commitsHang(Turn turn) {
        return commitsHangFor(turn, turn.timings().tolerance());
    }

    /** The same for a shorter time, which is enough not to wait for a server that is about to be replaced. */
    static boolean commitsAreLate(Turn turn) {
        return commitsHangFor(turn, turn.timings().silence());
    }

    static boolean commitsHangFor(Turn turn, Duration time) {
        return isSilentFor(turn, turn.canary.plain(), time);
    }

    private static boolean isSilentFor(Turn turn, Line line, Duration time) {
        return line.silentSince()
                .filter(since -> turn.isDue(since + time.toNanos()))
                .isPresent();
    }
}
