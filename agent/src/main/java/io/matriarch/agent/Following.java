package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ReceiverGate;
import io.matriarch.agent.postgres.internal.parameter.StandbyLimits;
import io.matriarch.protocol.agent.Assignment.Follow;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.Supplies;
import io.matriarch.protocol.cluster.SharedWal;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.discard.LastLeader;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.spec.InstanceTags;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the server a standby of its upstream. It stops a primary, then streams if it can, rewinds if it has diverged,
 * fetches removed WAL from the archive, and clones as the last resort. A standby that makes no progress is restarted,
 * and in the end cloned ({@link Stall}). Every failure lengthens the backoff, so clones do not loop.
 */
final class Following {

    /** A standby that has not streamed for so long is checked. */
    static final Duration SHOULD_STREAM = Duration.ofSeconds(3);

    /** Between the checks of a standby that connects only after one has passed. */
    private static final Duration BEFORE_A_CONNECTION = Duration.ofMillis(500);

    private static final int QUICK_CHECKS = 20;

    private static final Duration LONGEST_BETWEEN_CHECKS = Duration.ofSeconds(60);

    /**
     * A server that accepts no connections and makes no progress for so long is stopped, so that its position can be
     * read from disk.
     */
    private static final Duration SHOULD_ANSWER = Duration.ofSeconds(30);

    /** A standby that could stream, but neither streams nor replays WAL for so long, is restarted. */
    private static final Duration SHOULD_ADVANCE = Duration.ofSeconds(60);

    private static final String UNTOLD = "PostgreSQL is in recovery and has not reported its WAL position yet";

    private Following() {}

    /**
     * @param system the cluster's identifier, once it is known; a data directory with another one is left alone
     * @param leaderReady whether the primary accepts connections on its new timeline
     */
    static void pursue(Turn turn, Optional<SystemIdentifier> system, boolean leaderReady, Upstream leader) {
        if (turn.server.isUp() && turn.server.mayWrite()) {
            turn.serve(turn.giveWay());
        } else if (leaderReady && hasReplacedSystem(turn)) {
            if (turn.server.isUp()) {
                turn.serve(turn.stop());
            } else {
                copy(turn, leader);
            }
        } else if (system.filter(turn.server::isForeignTo).isPresent()) {
            turn.blockedBy("the data directory has a different system identifier than the cluster: "
                    + turn.server.data().orElseThrow().system());
        } else if (leaderReady && turn.server.isUp() && ServerErrors.needRestart(turn.server.seen())) {
            turn.serve(turn.stop());
        } else if (!Rebuilding.keeps(turn, leaderReady, leader)
                && (!turn.server.isUp() || !BlockedReplay.pursue(turn, leader))) {
            rejoin(turn, leaderReady, leader);
        }
    }

    /** Whether its data is of the major version that a restore has replaced. */
    static boolean hasReplacedSystem(Turn turn) {
        return turn.pledge.assignment().orElse(null) instanceof Follow follow
                && follow.history()
                        .flatMap(RecordedHistory::replaces)
                        .filter(system -> turn.server
                                .data()
                                .filter(data -> data.system().equals(system))
                                .isPresent())
                        .isPresent();
    }

    private static void rejoin(Turn turn, boolean leaderReady, Upstream leader) {
        if (!leaderReady) {
            awaitLeader(turn, leader);
        } else if (turn.server.isUp()) {
            stream(turn, leader);
        } else {
            fromDown(turn, leader);
        }
    }

    /**
     * Until the next primary is ready, the server only reports its WAL position. In quorum mode a running standby
     * connects to the successor early; in async mode that would only slow the promotion down.
     */
    private static void awaitLeader(Turn turn, Upstream next) {
        var known = AgentDecider.describe(turn);
        if (turn.server.isUp()) {
            if (next.epoch().isPresent()) {
                approach(turn, next);
            }
        } else if (known && wasStandby(turn) && (Errands.isRestarting(turn) || SiteLink.startsWithoutLeader(turn))) {
            turn.serve(new ServerWork.StartAlone());
        }
    }

    /**
     * A running standby streams from the successor before the promotion if it needs no repair, so that it can
     * acknowledge the first write. Until then it keeps its upstream. So does a standby that already streams from the
     * successor, under the name that is still synchronous.
     */
    private static void approach(Turn turn, Upstream next) {
        if (isUncountedAt(turn, next) && turn.duty.side().isEmpty() && turn.mayTry()) {
            turn.serve(new ServerWork.Follow(next));
            return;
        }
        var there = isStreamingFrom(turn, next)
                || turn.server
                        .following()
                        .filter(now -> now.instance().equals(next.instance()))
                        .isPresent();
        var known = turn.server.seen().state() == ServerState.RUNNING;
        if (there || !known || turn.duty.side().isPresent() || !turn.mayTry()) {
            return;
        }
        var shared = shared(turn);
        if (shared.isPresent()) {
            var end = turn.server.seen().position();
            if (end.isEmpty()) {
                // The poll under way will show it.
                return;
            }
            if (shared.get().end().isAtLeast(end.get())) {
                turn.serve(new ServerWork.Follow(next));
                return;
            }
        }
        var fit = turn.repair.fit();
        if (fit.isEmpty()) {
            turn.serve(new ServerWork.CheckFit(next));
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> turn.serve(new ServerWork.Follow(next));
            case Fit.InArchive() -> turn.serve(new ServerWork.Follow(next.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            case Fit.Ahead _, Fit.Unknown _, Fit.Untold _ -> RepairProgress.checkFitSoon(turn);
            // A repair that needs a stop waits until after the promotion.
            case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _, Fit.Foreign _ -> {}
        }
    }

    /**
     * The successor's WAL from the old primary, if this standby has its WAL from there too and can get no more: it was
     * detached, or the old primary was demoted. Up to that position both have the same WAL, which saves a comparison
     * that the first write would wait for.
     */
    private static Optional<SharedWal> shared(Turn turn) {
        return turn.pledge
                .assignment()
                .flatMap(goal -> goal instanceof Follow follow ? Optional.of(follow) : Optional.empty())
                .filter(goal -> turn.server.detached() || goal.handover().orElse(false))
                .flatMap(Follow::shared)
                .filter(wal ->
                        turn.server.streamedIn().filter(wal.epoch()::equals).isPresent())
                .filter(wal -> turn.server
                        .seen()
                        .timeline()
                        .filter(wal.timeline()::equals)
                        .isPresent());
    }

    /** A member of a standby site streams from its standby leader under a name that is not synchronous. */
    private static boolean isUncountedAt(Turn turn, Upstream next) {
        return SitePair.isIn(turn.config.settings())
                && isStreamingFrom(turn, next)
                && turn.server
                        .following()
                        .filter(now -> now.instance().equals(next.instance())
                                && now.epoch().isEmpty())
                        .isPresent();
    }

    private static boolean wasStandby(Turn turn) {
        return turn.server.data().filter(DataDirectory.Present::standby).isPresent();
    }

    private static void stream(Turn turn, Upstream leader) {
        if (turn.server.following().filter(leader::equals).isEmpty()) {
            changeOver(turn, leader);
            return;
        }
        if (Member.isNostream(turn.config.instance(), turn.config.members())) {
            recoverFromArchive(turn, leader);
            return;
        }
        if (isStreamingFrom(turn, leader) && !turn.server.storage().wal().needsRestart()) {
            RepairProgress.streams(turn);
            PersistentState.streams(turn);
            if (turn.server.leftover() && turn.duty.side().isEmpty()) {
                turn.serve(new ServerWork.DiscardReplaced());
            } else if (!turn.server.converged()) {
                // Creates the slots that other members need once this one is promoted.
                turn.serve(new ServerWork.Converge());
            } else if (turn.server.seen().userSlots().wantsRestart()) {
                turn.serve(turn.stop());
            } else {
                Publishing.pursue(turn);
            }
            return;
        }
        mend(turn, leader);
    }

    /**
     * Points a running standby at another upstream, but only after their timelines have been compared. PostgreSQL
     * itself would let WAL of another fork with the same timeline number overwrite its own.
     */
    private static void changeOver(Turn turn, Upstream leader) {
        turn.repair.why().ifPresent(turn::blockedBy);
        if (turn.duty.side().isPresent() || !turn.mayTry()) {
            return;
        }
        var fit = turn.repair.fit();
        if (fit.isEmpty()) {
            turn.serve(new ServerWork.CheckFit(leader));
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> turn.serve(new ServerWork.Follow(leader));
            case Fit.InArchive() -> turn.serve(new ServerWork.Follow(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            case Fit.Unknown(var why, var _) -> whenUnknown(turn, leader, why);
            case Fit.Untold(var advancing) -> whenUntold(turn, leader, advancing);
            case Fit.Ahead ahead -> {
                RepairProgress.checkFitSoon(turn);
                turn.blockedBy(lacking(ahead));
            }
            case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _ -> turn.serve(turn.stop());
            case Fit.Foreign(var theirs) -> turn.blockedBy("the upstream has a different system identifier: " + theirs);
        }
    }

    private static void whenUnknown(Turn turn, Upstream leader, String why) {
        if (mayFollowUnchecked(turn) && cannotBeCompared(turn)) {
            turn.serve(new ServerWork.Follow(leader));
        } else if (isLeftByAnother(turn, leader)) {
            turn.serve(new ServerWork.Detach());
        } else {
            RepairProgress.fitUnknown(turn, "the upstream is unreachable: " + why);
        }
    }

    /**
     * The standby is in recovery and reports no position. Without progress it is stopped, and started again once its
     * position has been read from disk.
     */
    private static void whenUntold(Turn turn, Upstream leader, boolean advancing) {
        if (mayFollowUnchecked(turn)) {
            turn.serve(new ServerWork.Follow(leader));
        } else if (advancing && isLeftByAnother(turn, leader)) {
            turn.serve(new ServerWork.Detach());
        } else if (turn.repair.stall().exceeds(SHOULD_ANSWER)
                || (!advancing && turn.server.storage().wal().needsRestart())) {
            restart(turn);
        } else {
            RepairProgress.fitUnknown(turn, quotedOr(turn, UNTOLD));
        }
    }

    private static String quotedOr(Turn turn, String otherwise) {
        return turn.server.seen().failure().map("PostgreSQL: %s"::formatted).orElse(otherwise);
    }

    private static void restart(Turn turn) {
        RepairProgress.restarted(turn);
        WalIntegrity.restarted(turn);
        turn.serve(turn.stop());
    }

    /** PostgreSQL would keep trying its previous upstream, and could receive WAL of another fork when that returns. */
    private static boolean isLeftByAnother(Turn turn, Upstream leader) {
        var receives =
                turn.server.seen().upstream().filter(up -> up.streaming()).isPresent();
        return !receives
                && turn.server
                        .following()
                        .filter(other -> !other.instance().equals(leader.instance()))
                        .isPresent();
    }

    /**
     * An upstream of another cluster may allow streaming but no comparison. Following it unchecked is not safe on a
     * timeline that this cluster wrote itself, where that server may have other WAL.
     */
    private static boolean mayFollowUnchecked(Turn turn) {
        var timeline = turn.server.seen().timeline();
        return turn.isToLead()
                && ownTimeline(turn)
                        .filter(own -> timeline.filter(current -> own.compareTo(current) < 0)
                                .isEmpty())
                        .isEmpty();
    }

    /** Not an upstream that is unreachable or has less WAL: it may come back with another fork's. */
    private static boolean cannotBeCompared(Turn turn) {
        return turn.repair
                .fit()
                .filter(fit -> fit instanceof Fit.Untold || (fit instanceof Fit.Unknown unknown && unknown.isRefused()))
                .isPresent();
    }

    private static Optional<Timeline> ownTimeline(Turn turn) {
        return turn.pledge.stored().lastLeader().flatMap(LastLeader::ownTimeline);
    }

    static boolean isStreamingFrom(Turn turn, Upstream leader) {
        return turn.server
                .seen()
                .upstream()
                .filter(_ -> ServerNews.streams(turn.server.seen()))
                .filter(up -> up.address().isEmpty() || up.address().get().equals(leader.address()))
                .isPresent();
    }

    /** A running standby does not stream: the upstream may only be slow to start, or the standby may need a repair. */
    private static void mend(Turn turn, Upstream leader) {
        var fit = turn.repair.fit();
        if (fit.isPresent()) {
            switch (fit.get()) {
                case Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _ -> {
                    if (turn.mayTry()) {
                        turn.serve(turn.stop());
                    }
                    return;
                }
                case Fit.Foreign(var theirs) -> {
                    turn.blockedBy("the upstream has a different system identifier: " + theirs);
                }
                case Fit.Unknown(var why, var _) -> turn.blockedBy("the upstream is unreachable: " + why);
                case Fit.Untold _ -> turn.blockedBy(quotedOr(turn, UNTOLD));
                case Fit.Ahead ahead -> turn.blockedBy(lacking(ahead));
                case Fit.CanStream _, Fit.BlocksCommits _ -> turn.blockedBy(whyNotYet(turn));
                case Fit.InArchive() ->
                    turn.blockedBy(
                            "the upstream has removed WAL that this standby needs; restoring it from the archive");
            }
            if (isOverdue(turn, fit.get())) {
                restart(turn);
                return;
            }
            if (fit.get() instanceof Fit.InArchive && !turn.server.restoring() && turn.mayTry()) {
                turn.serve(new ServerWork.Follow(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
                return;
            }
        }
        var since = turn.server.sinceNanos();
        var awaitsCheck = ReceiverGate.OPEN.in(turn.config.settings()).guards();
        if (turn.duty.side().isEmpty()
                && (awaitsCheck || turn.isDue(since + SHOULD_STREAM.toNanos()))
                && RepairProgress.beginCheck(
                        turn,
                        awaitsCheck
                                ? pauseBeforeConnecting(turn.repair.checks())
                                : pauseAfterCheck(turn.repair.checks()))) {
            turn.serve(new ServerWork.CheckFit(leader));
        }
    }

    /**
     * A running standby that is tagged nostream. It waits for the next WAL segment most of the time, which is no stall.
     * Each comparison with the primary also fetches the timeline history.
     */
    private static void recoverFromArchive(Turn turn, Upstream leader) {
        var fits = false;
        switch (turn.repair.fit().orElseGet(Fit.Untold::new)) {
            case Fit.Diverged _, Fit.OtherFork _ -> {
                if (turn.mayTry()) {
                    turn.serve(turn.stop());
                }
                return;
            }
            // With a repository that is not shared, one clone would follow another.
            case Fit.WalRemoved(var why) ->
                turn.blockedBy(
                        "%s, and the archive lacks it; check that all hosts share the repository, then run `matriarch reinit`"
                                .formatted(why));
            case Fit.Foreign(var theirs) -> turn.blockedBy("the upstream has a different system identifier: " + theirs);
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ ->
                fits = turn.server.seen().state() == ServerState.RUNNING;
            case Fit.Unknown _, Fit.Untold _, Fit.Ahead _ -> {}
        }
        if (turn.duty.side().isPresent()) {
            return;
        }
        if (fits && turn.server.storage().wal().needsRestart()) {
            restart(turn);
        } else if (fits && turn.server.leftover() && turn.mayTry()) {
            turn.serve(new ServerWork.DiscardReplaced());
        } else if (fits && !turn.server.converged()) {
            turn.serve(new ServerWork.Converge());
        } else if (RepairProgress.beginCheck(turn, pauseAfterCheck(turn.repair.checks()))) {
            if (fits) {
                RepairProgress.recoversFromArchive(turn);
            }
            turn.serve(new ServerWork.CheckFit(leader));
        } else if (fits) {
            Publishing.pursue(turn);
        }
    }

    private static Duration pauseBeforeConnecting(int earlierChecks) {
        return earlierChecks < QUICK_CHECKS ? BEFORE_A_CONNECTION : SHOULD_STREAM;
    }

    private static Duration pauseAfterCheck(int earlierChecks) {
        var pause = SHOULD_STREAM.multipliedBy(1L << Math.min(earlierChecks, 5));
        return pause.compareTo(LONGEST_BETWEEN_CHECKS) < 0 ? pause : LONGEST_BETWEEN_CHECKS;
    }

    /** A server whose connections are all in use cannot be asked, and may well be streaming. */
    private static boolean isOverdue(Turn turn, Fit fit) {
        var seen = turn.server.seen();
        if (turn.server.storage().wal().needsRestart()
                && (fit instanceof Fit.CanStream || fit instanceof Fit.InArchive)) {
            return true;
        }
        return fit instanceof Fit.Untold
                ? !seen.supplies().connections().equals(Supplies.NO_CONNECTION_LEFT.connections())
                        && turn.repair.stall().exceeds(SHOULD_ANSWER)
                : turn.repair.stall().exceeds(SHOULD_ADVANCE);
    }

    /**
     * PostgreSQL requests more WAL only when it has replayed all that it has, which takes long on a delayed standby.
     */
    private static String whyNotYet(Turn turn) {
        if (turn.server.seen().replayIsBlocked()) {
            return "not streaming: WAL replay is paused or in a recovery conflict";
        }
        return turn.config
                .delay()
                .map(late -> "not streaming: replaying local WAL first, with recovery_min_apply_delay of %s"
                        .formatted(InstanceTags.words(late)))
                .orElse(quotedOr(turn, "not streaming yet; the timeline is compatible with the upstream"));
    }

    private static void fromDown(Turn turn, Upstream leader) {
        if (turn.server.directory().isEmpty()) {
            turn.serve(new ServerWork.Inspect());
            return;
        }
        switch (turn.server.directory().get()) {
            case DataDirectory.Absent(), DataDirectory.Unusable _ -> copy(turn, leader);
            case DataDirectory.Present whole -> {
                if (turn.repair.mustClone()) {
                    copy(turn, leader);
                } else {
                    start(turn, leader, whole);
                }
            }
        }
    }

    private static void copy(Turn turn, Upstream leader) {
        if (turn.mayTry()) {
            copyNow(turn, leader);
        }
    }

    /**
     * The first attempt clones the assigned source. The primary is cloned if that has failed, or if the clone lacked
     * WAL that the primary has removed.
     */
    static void copyNow(Turn turn, Upstream leader) {
        var source = turn.pledge
                .assignment()
                .flatMap(goal -> goal instanceof Follow follow ? follow.source() : Optional.empty())
                .filter(_ -> turn.repair.failures() == 0 && !turn.repair.mustClone())
                .map(other -> new Upstream(other.instance().value(), other.address(), leader.port()));
        Rebuilding.begin(turn, new ServerWork.Clone(source.orElse(leader), leader), leader);
    }

    private static void start(Turn turn, Upstream leader, DataDirectory.Present whole) {
        if (turn.duty.side().isPresent() || !turn.mayTry()) {
            return;
        }
        var fit = turn.repair.fit();
        if (fit.isEmpty()) {
            turn.serve(new ServerWork.CheckFit(leader));
            return;
        }
        if (onlyACloneIsLeft(turn, fit.get())) {
            copy(turn, leader);
            return;
        }
        switch (fit.get()) {
            case Fit.CanStream _, Fit.BlocksCommits _ -> turn.serve(new ServerWork.StartStandby(leader));
            case Fit.InArchive() -> turn.serve(new ServerWork.StartStandby(leader.after(CatchUp.RESTORE_FROM_ARCHIVE)));
            // A fork that cannot be rewound is still quarantined, which the rewind does.
            case Fit.Diverged _, Fit.OtherFork _ -> Rebuilding.begin(turn, new ServerWork.Rewind(leader), leader);
            case Fit.WalRemoved _ -> copy(turn, leader);
            case Fit.Foreign(var theirs) -> turn.blockedBy("the upstream has a different system identifier: " + theirs);
            case Fit.Unknown(var why, var _) ->
                startUndecided(turn, leader, whole, "the upstream is unreachable: " + why);
            // The rewind quarantines all WAL and fails, and a clone follows.
            case Fit.Untold _
            when isUnreadable(turn, whole) -> Rebuilding.begin(turn, new ServerWork.Rewind(leader), leader);
            case Fit.Untold _ -> startUndecided(turn, leader, whole, UNTOLD);
            case Fit.Ahead ahead -> startUndecided(turn, leader, whole, lacking(ahead));
        }
    }

    /** Only if the primary has all WAL of this member, or an earlier rewind has quarantined the rest. */
    private static boolean onlyACloneIsLeft(Turn turn, Fit fit) {
        var stall = turn.repair.stall();
        var fits = fit instanceof Fit.CanStream || fit instanceof Fit.InArchive;
        return (fits
                        && (stall.restartsDoNotHelp()
                                || turn.server.storage().wal().needsClone()))
                || (fit instanceof Fit.Diverged && stall.rewindsDoNotHelp());
    }

    /**
     * A standby is started first, because it may report the end of its WAL itself. A former primary must not be
     * started.
     */
    private static boolean isUnreadable(Turn turn, DataDirectory.Present whole) {
        var stall = turn.repair.stall();
        return whole.standby() ? stall.restartsDoNotHelp() : stall.exceeds(SHOULD_ANSWER);
    }

    /**
     * A former standby can at least serve reads, and is compared again once it runs. Until then it gets no upstream:
     * one that is behind or unreachable may later send WAL of another fork.
     */
    private static void startUndecided(Turn turn, Upstream leader, DataDirectory.Present whole, String why) {
        turn.blockedBy(why);
        if (whole.standby()) {
            turn.serve(
                    mayFollowUnchecked(turn) && cannotBeCompared(turn)
                            ? new ServerWork.StartStandby(leader)
                            : new ServerWork.StartAlone());
        } else if (turn.isToLead()
                && ownTimeline(turn).isPresent()
                && turn.repair.fit().orElse(null) instanceof Fit.Unknown) {
            // A standby cluster serves reads while its upstream is away.
            turn.serve(new ServerWork.StartAlone());
        } else if (RepairProgress.beginCheck(turn, SHOULD_STREAM)) {
            turn.serve(new ServerWork.CheckFit(leader));
        }
    }

    private static String lacking(Fit.Ahead ahead) {
        return "the upstream is still a standby and its WAL ends at %s, behind this standby at %s"
                .formatted(ahead.theirs(), ahead.ours());
    }
}
