package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ReceiverGate;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment.Follow;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.RecordedHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the server a standby of its upstream. It stops a primary, then streams if it can, rewinds if it has diverged,
 * fetches removed WAL from the archive, and clones as the last resort. A standby that makes no progress is restarted,
 * and in the end cloned ({@code Stall}). Every failure lengthens the backoff, so clones do not loop.
 */
final class Following {

    /** A standby that has not streamed for so long is checked. */
    static final Duration STREAMING_TIMEOUT = Duration.ofSeconds(3);

    /** Between the checks of a standby that connects only after one has passed. */
    private static final Duration BEFORE_A_CONNECTION = Duration.ofMillis(500);

    private static final int QUICK_CHECKS = 20;

    private static final Duration LONGEST_BETWEEN_CHECKS = Duration.ofSeconds(60);

    /**
     * A server that accepts no connections and makes no progress for so long is stopped, so that its position can be
     * read from disk.
     */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);

    /** A standby that could stream, but neither streams nor replays WAL for so long, is restarted. */
    private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(60);

    private static final String POSITION_UNKNOWN =
            "PostgreSQL is in recovery and has not reported its WAL position yet";

    private Following() {}

    /**
     * @param system the cluster's identifier, once it is known; a data directory with another one is left alone
     * @param leaderReady whether the primary accepts connections on its new timeline
     */
    static void pursue(StepContext step, Optional<SystemIdentifier> system, boolean leaderReady, Upstream leader) {
        if (step.server.isUp() && step.server.mayWrite()) {
            step.begin(step.demote());
        } else if (leaderReady && hasReplacedSystem(step)) {
            if (step.server.isUp()) {
                step.begin(step.stop());
            } else {
                cloneWhenDue(step, leader);
            }
        } else if (system.filter(step.server::isForeignTo).isPresent()) {
            step.blockedBy("the data directory has a different system identifier than the cluster: "
                    + step.server.data().orElseThrow().system());
        } else if (leaderReady && step.server.isUp() && ServerErrors.needRestart(step.server.lastPoll())) {
            step.begin(step.stop());
        } else if (!Rebuilding.keepsWal(step, leaderReady, leader)
                && (!step.server.isUp() || !BlockedReplay.pursue(step, leader))) {
            rejoin(step, leaderReady, leader);
        }
    }

    /** Whether its data is of the major version that a restore has replaced. */
    static boolean hasReplacedSystem(StepContext step) {
        return step.persisted.assignment().orElse(null) instanceof Follow follow
                && follow.history()
                        .flatMap(RecordedHistory::replaces)
                        .filter(system -> step.server
                                .data()
                                .filter(data -> data.system().equals(system))
                                .isPresent())
                        .isPresent();
    }

    private static void rejoin(StepContext step, boolean leaderReady, Upstream leader) {
        if (!leaderReady) {
            awaitLeader(step, leader);
        } else if (step.server.isUp()) {
            stream(step, leader);
        } else {
            fromStopped(step, leader);
        }
    }

    /**
     * Until the next primary is ready, the server only reports its WAL position. In quorum mode a running standby
     * connects to the successor early; in async mode that would only slow the promotion down.
     */
    private static void awaitLeader(StepContext step, Upstream next) {
        var known = AgentDecider.inspectStopped(step);
        if (step.server.isUp()) {
            if (next.epoch().isPresent()) {
                followSuccessor(step, next);
            }
        } else if (known && wasStandby(step) && (TaskQueue.isRestarting(step) || SiteLink.startsWithoutLeader(step))) {
            step.begin(new ServerWork.StartAlone());
        }
    }

    /**
     * A running standby streams from the successor before the promotion if it needs no repair, so that it can
     * acknowledge the first write. Until then it keeps its upstream. So does a standby that already streams from the
     * successor, under the name that is still synchronous.
     */
    private static void followSuccessor(StepContext step, Upstream next) {
        if (streamsAsyncFrom(step, next) && step.work.background().isEmpty() && step.mayTry()) {
            step.begin(new ServerWork.Follow(next));
            return;
        }
        var there = isStreamingFrom(step, next)
                || step.server
                        .following()
                        .filter(now -> now.instance().equals(next.instance()))
                        .isPresent();
        var known = step.server.lastPoll().state() == ServerState.RUNNING;
        if (there || !known || step.work.background().isPresent() || !step.mayTry()) {
            return;
        }
        var shared = shared(step);
        if (shared.isPresent()) {
            var end = step.server.lastPoll().position();
            if (end.isEmpty()) {
                // The poll under way will show it.
                return;
            }
            if (shared.get().end().isAtLeast(end.get())) {
                step.begin(new ServerWork.Follow(next));
                return;
            }
        }
        var fit = step.rejoin.compatibility();
        if (fit.isEmpty()) {
            step.begin(new ServerWork.CheckFit(next));
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> step.begin(new ServerWork.Follow(next));
            case Fit.InArchive() -> step.begin(new ServerWork.Follow(next.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            case Fit.Ahead _, Fit.Unknown _, Fit.Untold _ -> RejoinProgress.compareAgainSoon(step);
            // A repair that needs a stop waits until after the promotion.
            case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _, Fit.Foreign _ -> {}
        }
    }

    /**
     * The successor's WAL from the old primary, if this standby has its WAL from there too and can get no more: it was
     * detached, or the old primary was demoted. Up to that position both have the same WAL, which saves a comparison
     * that the first write would wait for.
     */
    private static Optional<SharedWal> shared(StepContext step) {
        return step.persisted
                .assignment()
                .flatMap(goal -> goal instanceof Follow follow ? Optional.of(follow) : Optional.empty())
                .filter(goal -> step.server.detached() || goal.handover().orElse(false))
                .flatMap(Follow::shared)
                .filter(wal ->
                        step.server.streamedIn().filter(wal.epoch()::equals).isPresent())
                .filter(wal -> step.server
                        .lastPoll()
                        .timeline()
                        .filter(wal.timeline()::equals)
                        .isPresent());
    }

    /** A member of a standby site streams from its standby leader under a name that is not synchronous. */
    private static boolean streamsAsyncFrom(StepContext step, Upstream next) {
        return SitePair.isIn(step.config.settings())
                && isStreamingFrom(step, next)
                && step.server
                        .following()
                        .filter(now -> now.instance().equals(next.instance())
                                && now.epoch().isEmpty())
                        .isPresent();
    }

    private static boolean wasStandby(StepContext step) {
        return step.server.data().filter(DataDirectory.Present::standby).isPresent();
    }

    private static void stream(StepContext step, Upstream leader) {
        if (step.server.following().filter(leader::equals).isEmpty()) {
            changeUpstream(step, leader);
            return;
        }
        if (Member.isNostream(step.config.instance(), step.config.members())) {
            recoverFromArchive(step, leader);
            return;
        }
        if (isStreamingFrom(step, leader) && !step.server.storage().wal().needsRestart()) {
            RejoinProgress.streams(step);
            PersistedStateUpdater.streams(step);
            if (step.server.hasReplacedData() && step.work.background().isEmpty()) {
                step.begin(new ServerWork.DiscardReplaced());
            } else if (!step.server.converged()) {
                // Creates the slots that other members need once this one is promoted.
                step.begin(new ServerWork.Converge());
            } else if (step.server.lastPoll().userSlots().wantsRestart()) {
                step.begin(step.stop());
            } else {
                DiscardPublication.pursue(step);
            }
            return;
        }
        resumeStreaming(step, leader);
    }

    /**
     * Points a running standby at another upstream, but only after their timelines have been compared. PostgreSQL
     * itself would let WAL of another fork with the same timeline number overwrite its own.
     */
    private static void changeUpstream(StepContext step, Upstream leader) {
        step.rejoin.why().ifPresent(step::blockedBy);
        if (step.work.background().isPresent() || !step.mayTry()) {
            return;
        }
        var fit = step.rejoin.compatibility();
        if (fit.isEmpty()) {
            step.begin(new ServerWork.CheckFit(leader));
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> step.begin(new ServerWork.Follow(leader));
            case Fit.InArchive() -> step.begin(new ServerWork.Follow(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            case Fit.Unknown(var why, var _) -> whenUnknown(step, leader, why);
            case Fit.Untold(var advancing) -> whenPositionUnknown(step, leader, advancing);
            case Fit.Ahead ahead -> {
                RejoinProgress.compareAgainSoon(step);
                step.blockedBy(lacking(ahead));
            }
            case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _ -> step.begin(step.stop());
            case Fit.Foreign(var theirs) -> step.blockedBy("the upstream has a different system identifier: " + theirs);
        }
    }

    private static void whenUnknown(StepContext step, Upstream leader, String why) {
        if (mayFollowUnchecked(step) && cannotBeCompared(step)) {
            step.begin(new ServerWork.Follow(leader));
        } else if (stillFollowsPrevious(step, leader)) {
            step.begin(new ServerWork.Detach());
        } else {
            RejoinProgress.comparisonInconclusive(step, "the upstream is unreachable: " + why);
        }
    }

    /**
     * The standby is in recovery and reports no position. Without progress it is stopped, and started again once its
     * position has been read from disk.
     */
    private static void whenPositionUnknown(StepContext step, Upstream leader, boolean advancing) {
        if (mayFollowUnchecked(step)) {
            step.begin(new ServerWork.Follow(leader));
        } else if (advancing && stillFollowsPrevious(step, leader)) {
            step.begin(new ServerWork.Detach());
        } else if (step.rejoin.stall().exceeds(CONNECTION_TIMEOUT)
                || (!advancing && step.server.storage().wal().needsRestart())) {
            restart(step);
        } else {
            RejoinProgress.comparisonInconclusive(step, quotedOr(step, POSITION_UNKNOWN));
        }
    }

    private static String quotedOr(StepContext step, String otherwise) {
        return step.server.lastPoll().failure().map("PostgreSQL: %s"::formatted).orElse(otherwise);
    }

    private static void restart(StepContext step) {
        RejoinProgress.restarted(step);
        WalIntegrity.restarted(step);
        step.begin(step.stop());
    }

    /** PostgreSQL would keep trying its previous upstream, and could receive WAL of another fork when that returns. */
    private static boolean stillFollowsPrevious(StepContext step, Upstream leader) {
        var receives =
                step.server.lastPoll().upstream().filter(up -> up.streaming()).isPresent();
        return !receives
                && step.server
                        .following()
                        .filter(other -> !other.instance().equals(leader.instance()))
                        .isPresent();
    }

    /**
     * An upstream of another cluster may allow streaming but no comparison. Following it unchecked is not safe on a
     * timeline that this cluster wrote itself, where that server may have other WAL.
     */
    private static boolean mayFollowUnchecked(StepContext step) {
        var timeline = step.server.lastPoll().timeline();
        return step.isToLead()
                && ownTimeline(step)
                        .filter(own -> timeline.filter(current -> own.compareTo(current) < 0)
                                .isEmpty())
                        .isEmpty();
    }

    /** Not an upstream that is unreachable or has less WAL: it may come back with another fork's. */
    private static boolean cannotBeCompared(StepContext step) {
        return step.rejoin
                .compatibility()
                .filter(fit -> fit instanceof Fit.Untold || (fit instanceof Fit.Unknown unknown && unknown.isRefused()))
                .isPresent();
    }

    private static Optional<Timeline> ownTimeline(StepContext step) {
        return step.persisted.stored().lastLeader().flatMap(LastLeader::ownTimeline);
    }

    static boolean isStreamingFrom(StepContext step, Upstream leader) {
        return step.server
                .lastPoll()
                .upstream()
                .filter(_ -> ServerViewUpdater.streams(step.server.lastPoll()))
                .filter(up -> up.address().isEmpty() || up.address().get().equals(leader.address()))
                .isPresent();
    }

    /** A running standby does not stream: the upstream may only be slow to start, or the standby may need a repair. */
    private static void resumeStreaming(StepContext step, Upstream leader) {
        var fit = step.rejoin.compatibility();
        if (fit.isPresent()) {
            switch (fit.get()) {
                case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _ -> {
                    if (step.mayTry()) {
                        step.begin(step.stop());
                    }
                    return;
                }
                case Fit.Foreign(var theirs) -> {
                    step.blockedBy("the upstream has a different system identifier: " + theirs);
                }
                case Fit.Unknown(var why, var _) -> step.blockedBy("the upstream is unreachable: " + why);
                case Fit.Untold _ -> step.blockedBy(quotedOr(step, POSITION_UNKNOWN));
                case Fit.Ahead ahead -> step.blockedBy(lacking(ahead));
                case Fit.CanStream _, Fit.BlocksCommits _ -> step.blockedBy(whyNotYet(step));
                case Fit.InArchive() ->
                    step.blockedBy(
                            "the upstream has removed WAL that this standby needs; restoring it from the archive");
            }
            if (isOverdue(step, fit.get())) {
                restart(step);
                return;
            }
            if (fit.get() instanceof Fit.InArchive && !step.server.restoring() && step.mayTry()) {
                step.begin(new ServerWork.Follow(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
                return;
            }
        }
        var since = step.server.sinceNanos();
        var awaitsCheck = ReceiverGate.OPEN.in(step.config.settings()).guards();
        if (step.work.background().isEmpty()
                && (awaitsCheck || step.isDue(since + STREAMING_TIMEOUT.toNanos()))
                && RejoinProgress.beginCheck(
                        step,
                        awaitsCheck
                                ? pauseBeforeConnecting(step.rejoin.checks())
                                : pauseAfterCheck(step.rejoin.checks()))) {
            step.begin(new ServerWork.CheckFit(leader));
        }
    }

    /**
     * A running standby that is tagged nostream. It waits for the next WAL segment most of the time, which is no stall.
     * Each comparison with the primary also fetches the timeline history.
     */
    private static void recoverFromArchive(StepContext step, Upstream leader) {
        var fits = false;
        switch (step.rejoin.compatibility().orElseGet(Fit.Untold::new)) {
            case Fit.Diverged _, Fit.OtherFork _ -> {
                if (step.mayTry()) {
                    step.begin(step.stop());
                }
                return;
            }
            // With a repository that is not shared, one clone would follow another.
            case Fit.WalRemoved(var why) ->
                step.blockedBy(
                        "%s, and the archive lacks it; check that all hosts share the repository, then run `matriarch reinit`"
                                .formatted(why));
            case Fit.Foreign(var theirs) -> step.blockedBy("the upstream has a different system identifier: " + theirs);
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ ->
                fits = step.server.lastPoll().state() == ServerState.RUNNING;
            case Fit.Unknown _, Fit.Untold _, Fit.Ahead _ -> {}
        }
        if (step.work.background().isPresent()) {
            return;
        }
        if (fits && step.server.storage().wal().needsRestart()) {
            restart(step);
        } else if (fits && step.server.hasReplacedData() && step.mayTry()) {
            step.begin(new ServerWork.DiscardReplaced());
        } else if (fits && !step.server.converged()) {
            step.begin(new ServerWork.Converge());
        } else if (RejoinProgress.beginCheck(step, pauseAfterCheck(step.rejoin.checks()))) {
            if (fits) {
                RejoinProgress.recoversFromArchive(step);
            }
            step.begin(new ServerWork.CheckFit(leader));
        } else if (fits) {
            DiscardPublication.pursue(step);
        }
    }

    private static Duration pauseBeforeConnecting(int earlierChecks) {
        return earlierChecks < QUICK_CHECKS ? BEFORE_A_CONNECTION : STREAMING_TIMEOUT;
    }

    private static Duration pauseAfterCheck(int earlierChecks) {
        var pause = STREAMING_TIMEOUT.multipliedBy(1L << Math.min(earlierChecks, 5));
        return pause.compareTo(LONGEST_BETWEEN_CHECKS) < 0 ? pause : LONGEST_BETWEEN_CHECKS;
    }

    /** A server whose connections are all in use cannot be asked, and may well be streaming. */
    private static boolean isOverdue(StepContext step, Fit fit) {
        var seen = step.server.lastPoll();
        if (step.server.storage().wal().needsRestart()
                && (fit instanceof Fit.CanStream || fit instanceof Fit.InArchive)) {
            return true;
        }
        return fit instanceof Fit.Untold
                ? !seen.supplies().connections().equals(ResourceHeadroom.NO_CONNECTION_LEFT.connections())
                        && step.rejoin.stall().exceeds(CONNECTION_TIMEOUT)
                : step.rejoin.stall().exceeds(REPLAY_TIMEOUT);
    }

    /**
     * PostgreSQL requests more WAL only when it has replayed all that it has, which takes long on a delayed standby.
     */
    private static String whyNotYet(StepContext step) {
        if (step.server.lastPoll().replayIsBlocked()) {
            return "not streaming: WAL replay is paused or in a recovery conflict";
        }
        return step.config
                .delay()
                .map(late -> "not streaming: replaying local WAL first, with recovery_min_apply_delay of %s"
                        .formatted(InstanceTags.words(late)))
                .orElse(quotedOr(step, "not streaming yet; the timeline is compatible with the upstream"));
    }

    private static void fromStopped(StepContext step, Upstream leader) {
        if (step.server.directory().isEmpty()) {
            step.begin(new ServerWork.Inspect());
            return;
        }
        switch (step.server.directory().get()) {
            case DataDirectory.Absent(), DataDirectory.Unusable _ -> cloneWhenDue(step, leader);
            case DataDirectory.Present whole -> {
                if (step.rejoin.mustClone()) {
                    cloneWhenDue(step, leader);
                } else {
                    start(step, leader, whole);
                }
            }
        }
    }

    private static void cloneWhenDue(StepContext step, Upstream leader) {
        if (step.mayTry()) {
            cloneNow(step, leader);
        }
    }

    /**
     * The first attempt clones the assigned source. The primary is cloned if that has failed, or if the clone lacked
     * WAL that the primary has removed.
     */
    static void cloneNow(StepContext step, Upstream leader) {
        var source = step.persisted
                .assignment()
                .flatMap(goal -> goal instanceof Follow follow ? follow.source() : Optional.empty())
                .filter(_ -> step.rejoin.failures() == 0 && !step.rejoin.mustClone())
                .map(other -> new Upstream(other.instance().value(), other.address(), leader.port()));
        Rebuilding.begin(step, new ServerWork.Clone(source.orElse(leader), leader), leader);
    }

    private static void start(StepContext step, Upstream leader, DataDirectory.Present whole) {
        if (step.work.background().isPresent() || !step.mayTry()) {
            return;
        }
        var fit = step.rejoin.compatibility();
        if (fit.isEmpty()) {
            step.begin(new ServerWork.CheckFit(leader));
            return;
        }
        if (onlyACloneIsLeft(step, fit.get())) {
            cloneWhenDue(step, leader);
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> step.begin(new ServerWork.StartStandby(leader));
            case Fit.InArchive() -> step.begin(new ServerWork.StartStandby(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            // A fork that cannot be rewound is still quarantined, which the rewind does.
            case Fit.Diverged _, Fit.OtherFork _ -> Rebuilding.begin(step, new ServerWork.Rewind(leader), leader);
            case Fit.WalRemoved _ -> cloneWhenDue(step, leader);
            case Fit.Foreign(var theirs) -> step.blockedBy("the upstream has a different system identifier: " + theirs);
            case Fit.Unknown(var why, var _) ->
                startUndecided(step, leader, whole, "the upstream is unreachable: " + why);
            // The rewind quarantines all WAL and fails, and a clone follows.
            case Fit.Untold _
            when isUnreadable(step, whole) -> Rebuilding.begin(step, new ServerWork.Rewind(leader), leader);
            case Fit.Untold _ -> startUndecided(step, leader, whole, POSITION_UNKNOWN);
            case Fit.Ahead ahead -> startUndecided(step, leader, whole, lacking(ahead));
        }
    }

    /** Only if the primary has all WAL of this member, or an earlier rewind has quarantined the rest. */
    private static boolean onlyACloneIsLeft(StepContext step, Fit fit) {
        var stall = step.rejoin.stall();
        var fits = fit instanceof Fit.CanStream || fit instanceof Fit.InArchive;
        return (fits
                        && (stall.restartsDoNotHelp()
                                || step.server.storage().wal().needsClone()))
                || (fit instanceof Fit.Diverged && stall.rewindsDoNotHelp());
    }

    /**
     * A standby is started first, because it may report the end of its WAL itself. A former primary must not be
     * started.
     */
    private static boolean isUnreadable(StepContext step, DataDirectory.Present whole) {
        var stall = step.rejoin.stall();
        return whole.standby() ? stall.restartsDoNotHelp() : stall.exceeds(CONNECTION_TIMEOUT);
    }

    /**
     * A former standby can at least serve reads, and is compared again once it runs. Until then it gets no upstream:
     * one that is behind or unreachable may later send WAL of another fork.
     */
    private static void startUndecided(StepContext step, Upstream leader, DataDirectory.Present whole, String why) {
        step.blockedBy(why);
        if (whole.standby()) {
            step.begin(
                    mayFollowUnchecked(step) && cannotBeCompared(step)
                            ? new ServerWork.StartStandby(leader)
                            : new ServerWork.StartAlone());
        } else if (step.isToLead()
                && ownTimeline(step).isPresent()
                && step.rejoin.compatibility().orElse(null) instanceof Fit.Unknown) {
            // A standby cluster serves reads while its upstream is away.
            step.begin(new ServerWork.StartAlone());
        } else if (RejoinProgress.beginCheck(step, STREAMING_TIMEOUT)) {
            step.begin(new ServerWork.CheckFit(leader));
        }
    }

    private static String lacking(Fit.Ahead ahead) {
        return "the upstream is still a standby and its WAL ends at %s, behind this standby at %s"
                .formatted(ahead.theirs(), ahead.ours());
    }
}
