package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.agent.postgres.internal.discard.DiscardRule;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.Rebuild;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.WalDamage;
import java.time.Duration;
import java.util.Optional;

/**
 * Every rewind and clone goes through here: what it would discard is determined, compared with the decision on record,
 * and persisted first. A member with WAL that no decision covers keeps its data, read-only and without an upstream.
 *
 * @param discard of the attempt that is about to begin
 * @param recorded for that attempt or a failed one before it; a retry is not recorded again
 * @param quarantined whether a reinit has copied the WAL that it discards
 * @param unpublished how often the upstream had not published what it discarded
 */
record Rebuilding(
        Optional<WalStorage.Discard.Known> discard, Optional<Rebuild> recorded, boolean quarantined, int unpublished) {

    static final Rebuilding NONE = new Rebuilding(Optional.empty(), Optional.empty(), false, 0);

    private static final Duration COMPARE_AGAIN = Duration.ofSeconds(10);

    /** With the pauses after failures, about a minute. */
    private static final int MOST_QUESTIONS = 7;

    /** The next step towards {@code work}, a rewind or clone of the stopped server. */
    static void begin(Turn turn, ServerWork work, Upstream upstream) {
        var discard = discard(turn);
        if (discard.isEmpty()) {
            return;
        }
        var wal = discard.get().wal();
        if (!Errands.isReinitializing(turn)
                && wal.filter(DiscardedWal::beyondDecision).isPresent()) {
            PersistentState.recorded(turn, describe(turn, Rebuild.Method.KEEP, upstream, discard.get()));
            RepairProgress.reset(turn);
            set(turn, NONE);
            return;
        }
        // Where pg_rewind cannot help, the rewind only quarantines the WAL, and a clone follows.
        var rewinds = work instanceof ServerWork.Rewind
                && turn.repair.fit().filter(Fit.Diverged.class::isInstance).isPresent();
        var next = describe(
                turn,
                rewinds ? Rebuild.Method.REWIND : Rebuild.Method.CLONE,
                work instanceof ServerWork.Clone clone ? clone.source() : upstream,
                discard.get());
        if (turn.server
                .storage()
                .rebuild()
                .recorded
                .filter(last -> isRetry(last, next))
                .isEmpty()) {
            PersistentState.recorded(turn, next);
            set(turn, new Rebuilding(discard, Optional.of(next), false, 0));
        }
        if (turn.saved.storage().equals(turn.pledge.storage())) {
            var mustQuarantine =
                    Errands.isReinitializing(turn) && !turn.server.storage().rebuild().quarantined;
            turn.serve(wal.filter(_ -> mustQuarantine)
                    .<ServerWork>map(ServerWork.QuarantineWal::new)
                    .orElse(work));
        } else if (!turn.hasCome(turn.watch.saveNotBefore())) {
            turn.blockedBy("cannot write the agent state file (state.json)");
        }
    }

    private static boolean isRetry(Rebuild last, Rebuild next) {
        return last.method() == next.method()
                && last.wal().map(DiscardedWal::from).equals(next.wal().map(DiscardedWal::from));
    }

    private static Optional<WalStorage.Discard.Known> discard(Turn turn) {
        if (turn.server.directory().isEmpty()) {
            turn.serve(new ServerWork.Inspect());
            return Optional.empty();
        }
        var known = switch (turn.server.directory().get()) {
            case DataDirectory.Absent _ ->
                Optional.of(new WalStorage.Discard.Known(Optional.empty(), Optional.empty()));
            case DataDirectory.Unusable _ ->
                Optional.of(new WalStorage.Discard.Known(
                        Optional.empty(), Optional.of("the old directory is moved aside and kept")));
            case DataDirectory.Present _
            when Following.hasReplacedSystem(turn) ->
                Optional.of(new WalStorage.Discard.Known(
                        Optional.empty(), Optional.of("the restore has given up all data of that version")));
            case DataDirectory.Present _ -> turn.server.storage().rebuild().discard;
        };
        if (known.isEmpty()) {
            assessment(turn).ifPresent(turn::serve);
        }
        return known;
    }

    private static Optional<ServerWork> assessment(Turn turn) {
        var grounds = new DiscardRule.Grounds(
                turn.pledge.history(), turn.pledge.stored().lastLeader(), Errands.isReinitializing(turn));
        return source(turn).map(upstream -> new ServerWork.AssessDiscard(upstream, grounds));
    }

    /**
     * The server that a rewind or clone is compared with. A cascading standby's own upstream may not have followed the
     * primary yet.
     */
    static Optional<Upstream> source(Turn turn) {
        return turn.pledge.assignment().orElse(null) instanceof Assignment.Follow follow
                ? Optional.of(AgentDecider.upstreamOf(follow.directly()))
                : AgentDecider.upstream(turn);
    }

    /** The result counts only if the assignment is still the one that it was asked for. */
    static void assessed(Turn turn, ServerWork work, WalStorage.Discard.Known discard) {
        assessment(turn)
                .filter(work::equals)
                .ifPresent(_ -> set(
                        turn,
                        new Rebuilding(
                                Optional.of(unlessBegun(turn, discard)),
                                turn.server.storage().rebuild().recorded,
                                false,
                                0)));
    }

    /**
     * A failed rewind leaves a directory that looks like a primary's. Its commits are still those that the decision has
     * discarded.
     */
    private static WalStorage.Discard.Known unlessBegun(Turn turn, WalStorage.Discard.Known discard) {
        var begun = turn.pledge.stored().rebuilds().reversed().stream()
                .findFirst()
                .flatMap(Rebuild::wal)
                .filter(last -> !last.beyondDecision() && last.commits().isPresent());
        return discard.wal()
                .filter(wal -> begun.filter(last -> last.timeline().equals(wal.timeline())
                                && last.from().equals(wal.from())
                                && last.commits().equals(wal.commits())
                                && last.lastCommit().equals(wal.lastCommit()))
                        .isPresent())
                .map(wal -> new WalStorage.Discard.Known(Optional.of(wal.permitted()), discard.unreadable()))
                .orElse(discard);
    }

    /** An upstream that no agent runs any more never publishes. In the end the member keeps its data, and serves reads again. */
    static boolean waitsForUpstream(Turn turn, ServerWork work, DiscardedWal wal) {
        var running = turn.server.storage().rebuild();
        if (running.unpublished >= MOST_QUESTIONS) {
            assessed(turn, work, new WalStorage.Discard.Known(Optional.of(wal), Optional.empty()));
            return false;
        }
        set(turn, new Rebuilding(Optional.empty(), running.recorded, false, running.unpublished + 1));
        return true;
    }

    private static Rebuild describe(
            Turn turn, Rebuild.Method method, Upstream source, WalStorage.Discard.Known discard) {
        var wal = turn.pledge.stored().kept().or(discard::wal);
        return new Rebuild(
                Long.toHexString(turn.now),
                method,
                turn.pledge.accepted(),
                source.instance(),
                reason(turn, discard),
                wal,
                discard.unreadable());
    }

    private static String reason(Turn turn, WalStorage.Discard.Known discard) {
        if (Errands.isReinitializing(turn)) {
            return "reinit was requested";
        }
        return switch (turn.server.directory().orElseThrow()) {
            case DataDirectory.Absent _ -> "there is no data directory";
            case DataDirectory.Unusable(var why) -> "the data directory is unusable: " + why;
            case DataDirectory.Present _
            when Following.hasReplacedSystem(turn) -> "the cluster was restored to another major version";
            case DataDirectory.Present _ when discard.unreadable().isPresent() -> "its WAL is damaged";
            case DataDirectory.Present _ when turn.repair.fit().orElse(null) instanceof Fit.WalRemoved(var why) -> why;
            case DataDirectory.Present _ ->
                WalIntegrity.damage(turn)
                        .map(WalDamage::cause)
                        .or(() -> turn.repair.why().filter(_ -> turn.repair.mustClone()))
                        .orElse(
                                discard.wal().isPresent()
                                        ? "its timeline has diverged"
                                        : "restarts did not make it stream");
        };
    }

    static void ended(Turn turn, ServerWork work, boolean done) {
        if (work instanceof ServerWork.Rewind || work instanceof ServerWork.Clone) {
            set(
                    turn,
                    done
                            ? NONE
                            : new Rebuilding(
                                    Optional.empty(), turn.server.storage().rebuild().recorded, false, 0));
        }
        if (done && work instanceof ServerWork.QuarantineWal) {
            var running = turn.server.storage().rebuild();
            set(turn, new Rebuilding(running.discard, running.recorded, true, 0));
        }
        if (done && work instanceof ServerWork.Clone) {
            PersistentState.cloned(turn);
        }
        if (done && work instanceof ServerWork.DeleteData) {
            PersistentState.dataDeleted(turn);
        }
        if (done
                && (work instanceof ServerWork.Clone
                        || work instanceof ServerWork.DeleteData
                        || work instanceof ServerWork.TakeRestored)) {
            PersistentState.keepsNothing(turn);
        }
    }

    /**
     * Runs a member that keeps its data without an upstream, until a primary has all of its WAL.
     *
     * @return false if it is free to follow {@code leader}
     */
    static boolean keeps(Turn turn, boolean leaderReady, Upstream leader) {
        if (turn.pledge.stored().kept().isEmpty()) {
            return false;
        }
        var fit = turn.repair.fit().orElse(null);
        // The upstream of a standby cluster may be behind for a while, or on a fork that it will leave.
        var mayCatchUp =
                turn.pledge.history().filter(RecordedHistory::followsUpstream).isPresent();
        var hasCaughtUp = mayCatchUp
                && (fit instanceof Fit.InArchive
                        || (fit instanceof Fit.Diverged(var fork, var _)
                                && !turn.pledge
                                        .stored()
                                        .kept()
                                        .orElseThrow()
                                        .from()
                                        .isAtLeast(fork)));
        if (fit instanceof Fit.CanStream
                || hasCaughtUp
                || turn.server.directory().orElse(null) instanceof DataDirectory.Absent) {
            PersistentState.keepsNothing(turn);
            return false;
        }
        turn.blockedBy("it keeps WAL that the primary lacks");
        var isUndecided = mayCatchUp
                || fit == null
                || fit instanceof Fit.Unknown
                || fit instanceof Fit.Untold
                || fit instanceof Fit.Ahead;
        if (!turn.server.isUp()) {
            if (AgentDecider.describe(turn) && turn.mayTry()) {
                turn.serve(new ServerWork.StartAlone());
            }
        } else if (leaderReady
                && isUndecided
                && turn.duty.side().isEmpty()
                && RepairProgress.beginCheck(turn, COMPARE_AGAIN)) {
            turn.serve(new ServerWork.CheckFit(leader));
        }
        return true;
    }

    private static void set(Turn turn, Rebuilding next) {
        ServerNews.storageChanged(turn, turn.server.storage().withRebuild(next));
    }
}
