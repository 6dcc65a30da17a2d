package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.state.RejoinState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.Stall;
import java.time.Duration;
import java.util.SplittableRandom;

/** Keeps {@link RejoinState}: what is known about compatibility with the upstream, when to retry after a failure, and when only a clone helps. */
final class RejoinProgress {

    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** Cheap work is retried soon, because nothing announces that its cause is gone. */
    private static final Duration LONGEST_FOR_CHEAP = Duration.ofSeconds(20);

    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(5);
    private static final int MOST_DOUBLINGS = 9;

    /** The pause before a successor that is behind this standby, or unreachable, is asked again. */
    private static final Duration RETRY_SUCCESSOR = Duration.ofMillis(50);

    /** The pause before an unreachable primary is asked again. */
    private static final Duration RETRY_UNREACHABLE = Duration.ofMillis(250);

    static final Duration RETRY_SYNC_CHANGE = Duration.ofSeconds(1);

    /** A crash after this much uptime does not count as a failed start. */
    private static final Duration STABLE = Duration.ofSeconds(60);

    /**
     * A standby that has crashed so often in a row is cloned. Only once: if that does not help, another clone will not.
     */
    private static final int CRASHES_BEFORE_CLONE = 4;

    /** About two minutes of attempts. */
    private static final int FAILED_STARTS = 8;

    private RejoinProgress() {}

    /** The assignment or the server has changed so much that earlier failures say nothing. */
    static void reset(StepContext step) {
        step.rejoin = RejoinState.none(step.now);
    }

    /** The standby streams from its upstream. */
    static void streams(StepContext step) {
        if (step.rejoin.compatibility().isPresent()
                || step.rejoin.checks() > 0
                || step.rejoin.failures() > 0
                || !step.rejoin.stall().equals(Stall.NONE)) {
            reset(step);
        }
    }

    /** A standby that is tagged nostream runs and can get the WAL that it needs. */
    static void recoversFromArchive(StepContext step) {
        step.rejoin = step.rejoin.withMustClone(false).withStall(Stall.NONE);
    }

    /** The standby gets time to connect before it is compared with its upstream again. */
    static void awaitStreaming(StepContext step) {
        step.rejoin = step.rejoin.withCheckNotBefore(step.in(Following.STREAMING_TIMEOUT));
    }

    /** Whether a periodic check is due; if it is, the next one is due after {@code pause}. */
    static boolean beginCheck(StepContext step, Duration pause) {
        if (!step.isDue(step.rejoin.checkNotBefore())) {
            return false;
        }
        step.rejoin = step.rejoin.checkAgain(step.in(pause));
        return true;
    }

    /** The result of a comparison counts only if it was with the present upstream. */
    static void compared(StepContext step, ServerWork work, Fit fit) {
        var still = AgentDecider.upstream(step).filter(leader -> work.equals(new ServerWork.CheckFit(leader)));
        if (still.isEmpty()) {
            return;
        }
        step.rejoin =
                step.rejoin.compared(fit).withStall(step.rejoin.stall().after(fit, step.server.lastPoll(), step.now));
        if (fit instanceof Fit.WalRemoved) {
            step.rejoin = step.rejoin.withMustClone(true);
        }
    }

    static void forgetComparison(StepContext step) {
        step.rejoin = step.rejoin.uncompared();
    }

    /** The upstream is about to catch up, so the comparison is repeated in a moment. */
    static void compareAgainSoon(StepContext step) {
        var then = step.in(RETRY_SUCCESSOR);
        step.rejoin = step.rejoin.uncompared().withNotBefore(then);
        step.wakeBy(then);
    }

    /** The comparison was inconclusive and is repeated; {@code why} is the obstacle until then. */
    static void comparisonInconclusive(StepContext step, String why) {
        var then = step.in(RETRY_UNREACHABLE);
        step.rejoin = step.rejoin.unanswered(why, then);
        step.wakeBy(then);
        step.blockedBy(why);
    }

    /** A standby is restarted because it made no progress. */
    static void restarted(StepContext step) {
        step.rejoin = step.rejoin.uncompared().withStall(step.rejoin.stall().restarted());
    }

    static void endBackoff(StepContext step) {
        step.rejoin = step.rejoin.withNotBefore(step.now);
    }

    /** What failed on a full disk may succeed now. Not so a clone, which may have filled the disk itself. */
    static void diskSpaceFreed(StepContext step) {
        if (step.server.data().isPresent() && !step.rejoin.mustClone()) {
            endBackoff(step);
            var failures = step.rejoin.failures();
            if (0 < failures && failures < CRASHES_BEFORE_CLONE && !step.isToLead()) {
                // Those failures say nothing about the data, so they do not count towards a clone.
                step.rejoin = RejoinState.none(step.now).withStall(step.rejoin.stall());
            }
        }
    }

    /** No process is left; {@code turn.server} still describes the server as it ran. */
    static void serverEnds(StepContext step) {
        if (step.server.crashed()) {
            var again = step.server.isUp() && step.now - step.server.sinceNanos() < STABLE.toNanos();
            step.rejoin = again && step.rejoin.failures() > 0
                    ? step.rejoin.failed(
                            "PostgreSQL exited unexpectedly",
                            afterBackoff(step, step.rejoin.failures(), LONGEST_BACKOFF))
                    : RejoinState.none(step.now).failed("PostgreSQL exited unexpectedly", step.now);
            var hasResources = ResourceChecks.of(step.server.lastPoll()).isEmpty();
            if (step.rejoin.failures() == CRASHES_BEFORE_CLONE && hasResources && !step.isToLead()) {
                step.rejoin = step.rejoin.withMustClone(true);
            }
        }
        if (step.server.mayWrite()) {
            // It may have written WAL since it was compared with an upstream.
            forgetComparison(step);
        }
    }

    static void done(StepContext step, ServerWork work) {
        var repair = step.rejoin;
        switch (work) {
            case ServerWork.StartPrimary _, ServerWork.StartAlone _, ServerWork.StartStandby _ ->
                step.rejoin = repair.uncompared().withStall(repair.stall().started());
            case ServerWork.Follow _ -> {
                forgetComparison(step);
                awaitStreaming(step);
            }
            case ServerWork.Clone _ ->
                step.rejoin = repair.withMustClone(false)
                        .uncompared()
                        .withStall(repair.stall().afterClone());
            case ServerWork.Rewind _ ->
                step.rejoin = repair.compared(new Fit.CanStream())
                        .withStall(repair.stall().rewound());
            case ServerWork.TakeRestored _ -> reset(step);
            case ServerWork.Reconfigure _ -> {
                if (step.server.mayWrite()) {
                    // The declaration that failed may have been corrected.
                    reset(step);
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
    static void failed(StepContext step, ServerWork work, String why, boolean timedOut) {
        var reason = ServerTasks.reason(step, work, why);
        switch (work) {
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ -> {
                fail(step, reason, LONGEST_FOR_CHEAP);
                if (doesNotStart(step)) {
                    restarted(step);
                }
                if (step.rejoin.failures() == CRASHES_BEFORE_CLONE
                        && ServerErrors.showsFailedRecovery(why)
                        && !step.isToLead()
                        && ResourceChecks.of(step.server.lastPoll()).isEmpty()) {
                    step.rejoin = step.rejoin.withMustClone(true);
                }
            }
            case ServerWork.Rewind _ -> {
                if (timedOut || !isStillFollowed(step, work)) {
                    forgetComparison(step);
                    fail(step, reason, LONGEST_FOR_CHEAP);
                } else {
                    step.rejoin = step.rejoin.afterFailedRewind();
                    fail(step, reason, LONGEST_BACKOFF);
                }
            }
            case ServerWork.Clone _ -> {
                step.rejoin = step.rejoin.withStall(step.rejoin.stall().afterFailedClone());
                if (step.rejoin.compatibility().isEmpty()) {
                    // The only reason for the clone was repeated crashes, so the present data is tried again.
                    step.rejoin = step.rejoin.withMustClone(false);
                }
                fail(step, reason, LONGEST_BACKOFF);
            }
            case ServerWork.Initialize _,
                    ServerWork.DeleteData _,
                    ServerWork.TakeRestored _,
                    ServerWork.QuarantineWal _ -> fail(step, reason, LONGEST_BACKOFF);
            case ServerWork.Converge _ -> {
                if (step.server.mayWrite()) {
                    fail(step, reason, LONGEST_FOR_CHEAP);
                }
            }
            case ServerWork.AssessDiscard _ -> {
                if (step.rejoin.mustClone() && step.rejoin.compatibility().isEmpty()) {
                    // The present data is tried again, and its crashes are counted anew.
                    reset(step);
                }
                step.rejoin = step.rejoin.mustClone() ? step.rejoin : step.rejoin.uncompared();
                fail(step, reason, LONGEST_FOR_CHEAP);
            }
            case ServerWork.Follow _,
                    ServerWork.Detach _,
                    ServerWork.AwaitReplay _,
                    ServerWork.RepairWal _,
                    ServerWork.VerifyWal _,
                    ServerWork.Promote _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _ -> fail(step, reason, LONGEST_FOR_CHEAP);
            // A timeout was pause enough, and writes and slots wait for the next attempt.
            case ServerWork.Count _ -> fail(step, reason, timedOut ? RETRY_SYNC_CHANGE : LONGEST_FOR_CHEAP);
            case ServerWork.CheckFit _ -> compared(step, work, new Fit.Unknown(why));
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
    private static boolean doesNotStart(StepContext step) {
        return step.rejoin.failures() % FAILED_STARTS == 0
                && !step.isToLead()
                && ResourceChecks.of(step.server.lastPoll()).isEmpty();
    }

    /** Whether that rewind was to the current upstream. */
    private static boolean isStillFollowed(StepContext step, ServerWork rewind) {
        return AgentDecider.upstream(step)
                .filter(leader -> rewind.equals(new ServerWork.Rewind(leader)))
                .isPresent();
    }

    private static void fail(StepContext step, String reason, Duration longest) {
        step.rejoin = step.rejoin.failed(reason, afterBackoff(step, step.rejoin.failures() + 1, longest));
    }

    /** When to try again what has failed {@code failures} times in a row: doubling from a second to {@code longest}, with jitter. */
    private static long afterBackoff(StepContext step, int failures, Duration longest) {
        var nominal =
                Math.min(FIRST_BACKOFF.toNanos() << Math.clamp(failures - 1L, 0, MOST_DOUBLINGS), longest.toNanos());
        return step.now + new SplittableRandom(step.random()).nextLong(nominal / 2, nominal + 1);
    }
}
