package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.ServerWork;
import java.time.Duration;

/**
 * A synchronous standby whose replay is paused or in a recovery conflict starts no WAL receiver, so it acknowledges
 * nothing to a new primary. Its replay is unblocked only when the primary has too few other standbys to commit.
 */
final class BlockedReplay {

    /** Most conflicts end by themselves, and other standbys have connected by then. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private static final Duration ASK_AGAIN = Duration.ofMillis(1_500);

    /** A streaming standby acknowledges commits, unless it still uses the name of an earlier epoch. */
    private static final Duration ASK_AGAIN_WHILE_STREAMING = Duration.ofSeconds(5);

    private BlockedReplay() {}

    /** @return whether a work was begun */
    static boolean pursue(StepContext step, Upstream leader) {
        if (leader.epoch().isEmpty()
                || !step.server.lastPoll().replayIsBlocked()
                || step.server.following().filter(leader::equals).isEmpty()
                || step.work.background().isPresent()
                || !step.isDue(step.server.appliedNanos() + GRACE.toNanos())) {
            return false;
        }
        if (step.rejoin
                .compatibility()
                .filter(Fit.BlocksCommits.class::isInstance)
                .isPresent()) {
            RejoinProgress.forgetComparison(step);
            step.begin(new ServerWork.Follow(leader.after(CatchUp.UNBLOCK_REPLAY)));
            return true;
        }
        var pause = Following.isStreamingFrom(step, leader) ? ASK_AGAIN_WHILE_STREAMING : ASK_AGAIN;
        if (!step.isDue(step.server.blockCheckedNanos() + pause.toNanos())) {
            return false;
        }
        ServerViewUpdater.blockedReplayChecked(step);
        step.begin(new ServerWork.CheckFit(leader));
        return true;
    }
}
