package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.ServerLog;
import java.time.Duration;
import java.util.SplittableRandom;

/** Keeps {@link Repair}: what is known about compatibility with the upstream, when to retry after a failure, and when only a clone helps. */
final class RepairProgress {

    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** Cheap work is retried soon, because nothing announces that its cause is gone. */
    private static final Duration LONGEST_FOR_CHEAP = Duration.ofSeconds(20);

    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(5);
    private static final int MOST_DOUBLINGS = 9;

    /** The pause before a successor that is behind this standby, or unreachable, is asked again. */
    private static final Duration NOT_YET = Duration.ofMillis(50);

    /** The pause before an unreachable primary is asked again. */
    private static final Duration UNANSWERED = Duration.ofMillis(250);

    static final Duration COUNT_AGAIN = Duration.ofSeconds(1);

    /** A crash after this much uptime does not count as a failed start. */
    private static final Duration STABLE = Duration.ofSeconds(60);

    /**
     * A standby that has crashed so often in a row is cloned. Only once: if that does not help, another clone will not.
     */
    private static final int HOPELESS = 4;

    /** About two minutes of attempts. */
    private static final int FAILED_STARTS = 8;

    private RepairProgress() {}

    /** The assignment or the server has changed so much that earlier failures say nothing. */
    static void reset(Turn turn) {
        turn.repair = Repair.none(turn.now);
    }

    /** The standby streams from its upstream. */
    static void streams(Turn turn) {
        if (turn.repair.fit().isPresent()
                || turn.repair.checks() > 0
                || turn.repair.failures() > 0
                || !turn.repair.stall().equals(Stall.NONE)) {
            reset(turn);
        }
    }

    /** A standby that is tagged nostream runs and can get the WAL that it needs. */
    static void recoversFromArchive(Turn turn) {
        turn.repair = turn.repair.withMustClone(false).withStall(Stall.NONE);
    }

    /** The standby gets time to connect before it is compared with its upstream again. */
    static void awaitStreaming(Turn turn) {
        turn.repair = turn.repair.withCheckNotBefore(turn.in(Following.SHOULD_STREAM));
    }

    /** Whether a periodic check is due; if it is, the next one is due after {@code pause}. */
    static boolean beginCheck(Turn turn, Duration pause) {
        if (!turn.isDue(turn.repair.checkNotBefore())) {
            return false;
        }
        turn.repair = turn.repair.checkAgain(turn.in(pause));
        return true;
    }

    /** The result of a comparison counts only if it was with the present upstream. */
    static void fitted(Turn turn, ServerWork work, Fit fit) {
        var still = AgentDecider.upstream(turn).filter(leader -> work.equals(new ServerWork.CheckFit(leader)));
        if (still.isEmpty()) {
            return;
        }
        turn.repair = turn.repair.fitted(fit).withStall(turn.repair.stall().after(fit, turn.server.seen(), turn.now));
        if (fit instanceof Fit.WalRemoved) {
            turn.repair = turn.repair.withMustClone(true);
        }
    }

    static void forgetFit(Turn turn) {
        turn.repair = turn.repair.unfitted();
    }

    /** The upstream is about to catch up, so the comparison is repeated in a moment. */
    static void checkFitSoon(Turn turn) {
        var then = turn.in(NOT_YET);
        turn.repair = turn.repair.unfitted().withNotBefore(then);
        turn.wakeBy(then);
    }

    /** The comparison was inconclusive and is repeated; {@code why} is the obstacle until then. */
    static void fitUnknown(Turn turn, String why) {
        var then = turn.in(UNANSWERED);
        turn.repair = turn.repair.unanswered(why, then);
        turn.wakeBy(then);
        turn.blockedBy(why);
    }

    /** A standby is restarted because it made no progress. */
    static void restarted(Turn turn) {
        turn.repair = turn.repair.unfitted().withStall(turn.repair.stall().restarted());
    }

    static void endBackoff(Turn turn) {
        turn.repair = turn.repair.withNotBefore(turn.now);
    }

    /** What failed on a full disk may succeed now. Not so a clone, which may have filled the disk itself. */
    static void diskSpaceFreed(Turn turn) {
        if (turn.server.data().isPresent() && !turn.repair.mustClone()) {
            endBackoff(turn);
            var failures = turn.repair.failures();
            if (0 < failures && failures < HOPELESS && !turn.isToLead()) {
                // Those failures say nothing about the data, so they do not count towards a clone.
                turn.repair = Repair.none(turn.now).withStall(turn.repair.stall());
            }
        }
    }

    /** No process is left; {@code turn.server} still describes the server as it ran. */
    static void serverEnds(Turn turn) {
        if (turn.server.crashed()) {
            var again = turn.server.isUp() && turn.now - turn.server.sinceNanos() < STABLE.toNanos();
            turn.repair = again && turn.repair.failures() > 0
                    ? turn.repair.failed(
                            "PostgreSQL exited unexpectedly",
                            afterBackoff(turn, turn.repair.failures(), LONGEST_BACKOFF))
                    : Repair.none(turn.now).failed("PostgreSQL exited unexpectedly", turn.now);
            var hasRoom = Shortages.of(turn.server.seen()).isEmpty();
            if (turn.repair.failures() == HOPELESS && hasRoom && !turn.isToLead()) {
                turn.repair = turn.repair.withMustClone(true);
            }
        }
        if (turn.server.mayWrite()) {
            // It may have written WAL since it was compared with an upstream.
            forgetFit(turn);
        }
    }

    static void done(Turn turn, ServerWork work) {
        var repair = turn.repair;
        switch (work) {
            case ServerWork.StartPrimary _, ServerWork.StartAlone _, ServerWork.StartStandby _ ->
                turn.repair = repair.unfitted().withStall(repair.stall().started());
            case ServerWork.Follow _ -> {
                forgetFit(turn);
                awaitStreaming(turn);
            }
            case ServerWork.Clone _ ->
                turn.repair = repair.withMustClone(false)
                        .unfitted()
                        .withStall(repair.stall().afterClone());
            case ServerWork.Rewind _ ->
                turn.repair = repair.fitted(new Fit.CanStream())
                        .withStall(repair.stall().rewound());
            case ServerWork.TakeRestored _ -> reset(turn);
            case ServerWork.Reconfigure _ -> {
                if (turn.server.mayWrite()) {
                    // The declaration that failed may have been corrected.
                    reset(turn);
                }
            }
            case ServerWork.Stop _,
                    ServerWork.Promote _,
                    ServerWork.Detach _,
                    ServerWork.Initialize _,
                    ServerWork.Converge _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.DeleteData _,
                    ServerWork.Checkpoint _,
                    ServerWork.Count _,
                    ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.OnStorage _,
                    ServerWork.CheckFit _,
                    ServerWork.FindEndOfWal _ -> {}
        }
    }

    /** @param timedOut whether the outcome is unknown */
    static void failed(Turn turn, ServerWork work, String why, boolean timedOut) {
        var reason = ServerTasks.reason(turn, work, why);
        switch (work) {
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ -> {
                fail(turn, reason, LONGEST_FOR_CHEAP);
                if (doesNotStart(turn)) {
                    restarted(turn);
                }
                if (turn.repair.failures() == HOPELESS
                        && ServerErrors.showsFailedRecovery(why)
                        && !turn.isToLead()
                        && Shortages.of(turn.server.seen()).isEmpty()) {
                    turn.repair = turn.repair.withMustClone(true);
                }
            }
            case ServerWork.Rewind _ -> {
                if (timedOut || !isStillFollowed(turn, work)) {
                    forgetFit(turn);
                    fail(turn, reason, LONGEST_FOR_CHEAP);
                } else {
                    turn.repair = turn.repair.afterFailedRewind();
                    fail(turn, reason, LONGEST_BACKOFF);
                }
            }
            case ServerWork.Clone _ -> {
                turn.repair = turn.repair.withStall(turn.repair.stall().afterFailedClone());
                if (turn.repair.fit().isEmpty()) {
                    // The only reason for the clone was repeated crashes, so the present data is tried again.
                    turn.repair = turn.repair.withMustClone(false);
                }
                fail(turn, reason, LONGEST_BACKOFF);
            }
            case ServerWork.Initialize _,
                    ServerWork.DeleteData _,
                    ServerWork.TakeRestored _,
                    ServerWork.QuarantineWal _ -> fail(turn, reason, LONGEST_BACKOFF);
            case ServerWork.Converge _ -> {
                if (turn.server.mayWrite()) {
                    fail(turn, reason, LONGEST_FOR_CHEAP);
                }
            }
            case ServerWork.AssessDiscard _ -> {
                if (turn.repair.mustClone() && turn.repair.fit().isEmpty()) {
                    // The present data is tried again, and its crashes are counted anew.
                    reset(turn);
                }
                turn.repair = turn.repair.mustClone() ? turn.repair : turn.repair.unfitted();
                fail(turn, reason, LONGEST_FOR_CHEAP);
            }
            case ServerWork.Follow _,
                    ServerWork.Detach _,
                    ServerWork.AwaitReplay _,
                    ServerWork.RepairWal _,
                    ServerWork.VerifyWal _,
                    ServerWork.Promote _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _ -> fail(turn, reason, LONGEST_FOR_CHEAP);
            // A timeout was pause enough, and writes and slots wait for the next attempt.
            case ServerWork.Count _ -> fail(turn, reason, timedOut ? COUNT_AGAIN : LONGEST_FOR_CHEAP);
            case ServerWork.CheckFit _ -> fitted(turn, work, new Fit.Unknown(why));
            case ServerWork.Stop _,
                    ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.FindEndOfWal _,
                    ServerWork.PublishGivenUp _,
                    ServerWork.RelayGivenUp _,
                    ServerWork.Checkpoint _ -> {}
        }
    }

    /** Starts of a standby that keep failing, with free disk space, count like a restart that did not help. */
    private static boolean doesNotStart(Turn turn) {
        return turn.repair.failures() % FAILED_STARTS == 0
                && !turn.isToLead()
                && Shortages.of(turn.server.seen()).isEmpty();
    }

    /** Whether that rewind was to the current upstream. */
    private static boolean isStillFollowed(Turn turn, ServerWork rewind) {
        return AgentDecider.upstream(turn)
                .filter(leader -> rewind.equals(new ServerWork.Rewind(leader)))
                .isPresent();
    }

    private static void fail(Turn turn, String reason, Duration longest) {
        turn.repair = turn.repair.failed(reason, afterBackoff(turn, turn.repair.failures() + 1, longest));
    }

    /** When to try again what has failed {@code failures} times in a row: doubling from a second to {@code longest}, with jitter. */
    private static long afterBackoff(Turn turn, int failures, Duration longest) {
        var nominal =
                Math.min(FIRST_BACKOFF.toNanos() << Math.clamp(failures - 1L, 0, MOST_DOUBLINGS), longest.toNanos());
        return turn.now + new SplittableRandom(turn.chance()).nextLong(nominal / 2, nominal + 1);
    }
}
