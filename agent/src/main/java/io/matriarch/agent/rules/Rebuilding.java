package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.RecordedHistory;
import io.matriarch.protocol.wal.WalDamage;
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
    private static final int MAX_ATTEMPTS = 7;

    /** The next step towards {@code work}, a rewind or clone of the stopped server. */
    static void begin(StepContext step, ServerWork work, Upstream upstream) {
        var discard = discard(step);
        if (discard.isEmpty()) {
            return;
        }
        var wal = discard.get().wal();
        if (!TaskQueue.isReinitializing(step)
                && wal.filter(DiscardedWal::beyondDecision).isPresent()) {
            PersistedStateUpdater.recorded(step, describe(step, Rebuild.Method.KEEP, upstream, discard.get()));
            RejoinProgress.reset(step);
            set(step, NONE);
            return;
        }
        // Where pg_rewind cannot help, the rewind only quarantines the WAL, and a clone follows.
        var rewinds = work instanceof ServerWork.Rewind
                && step.rejoin
                        .compatibility()
                        .filter(Fit.Diverged.class::isInstance)
                        .isPresent();
        var next = describe(
                step,
                rewinds ? Rebuild.Method.REWIND : Rebuild.Method.CLONE,
                work instanceof ServerWork.Clone clone ? clone.source() : upstream,
                discard.get());
        if (step.server
                .storage()
                .rebuild()
                .recorded
                .filter(last -> isRetry(last, next))
                .isEmpty()) {
            PersistedStateUpdater.recorded(step, next);
            set(step, new Rebuilding(discard, Optional.of(next), false, 0));
        }
        if (step.saved.storage().equals(step.persisted.storage())) {
            var mustQuarantine =
                    TaskQueue.isReinitializing(step) && !step.server.storage().rebuild().quarantined;
            step.begin(wal.filter(_ -> mustQuarantine)
                    .<ServerWork>map(ServerWork.QuarantineWal::new)
                    .orElse(work));
        } else if (!step.hasCome(step.reporting.saveNotBefore())) {
            step.blockedBy("cannot write the agent state file (state.json)");
        }
    }

    private static boolean isRetry(Rebuild last, Rebuild next) {
        return last.method() == next.method()
                && last.wal().map(DiscardedWal::from).equals(next.wal().map(DiscardedWal::from));
    }

    private static Optional<WalStorage.Discard.Known> discard(StepContext step) {
        if (step.server.directory().isEmpty()) {
            step.begin(new ServerWork.Inspect());
            return Optional.empty();
        }
        var known = switch (step.server.directory().get()) {
            case DataDirectory.Absent _ ->
                Optional.of(new WalStorage.Discard.Known(Optional.empty(), Optional.empty()));
            case DataDirectory.Unusable _ ->
                Optional.of(new WalStorage.Discard.Known(
                        Optional.empty(), Optional.of("the old directory is moved aside and kept")));
            case DataDirectory.Present _
            when Following.hasReplacedSystem(step) ->
                Optional.of(new WalStorage.Discard.Known(
                        Optional.empty(), Optional.of("the restore has given up all data of that version")));
            case DataDirectory.Present _ -> step.server.storage().rebuild().discard;
        };
        if (known.isEmpty()) {
            assessment(step).ifPresent(step::begin);
        }
        return known;
    }

    private static Optional<ServerWork> assessment(StepContext step) {
        var grounds = new DiscardRule.Grounds(
                step.persisted.history(), step.persisted.stored().lastLeader(), TaskQueue.isReinitializing(step));
        return source(step).map(upstream -> new ServerWork.AssessDiscard(upstream, grounds));
    }

    /**
     * The server that a rewind or clone is compared with. A cascading standby's own upstream may not have followed the
     * primary yet.
     */
    static Optional<Upstream> source(StepContext step) {
        return step.persisted.assignment().orElse(null) instanceof Assignment.Follow follow
                ? Optional.of(AgentDecider.upstreamOf(follow.streamingFromPrimary()))
                : AgentDecider.upstream(step);
    }

    /** The result counts only if the assignment is still the one that it was asked for. */
    static void assessed(StepContext step, ServerWork work, WalStorage.Discard.Known discard) {
        assessment(step)
                .filter(work::equals)
                .ifPresent(_ -> set(
                        step,
                        new Rebuilding(
                                Optional.of(unlessBegun(step, discard)),
                                step.server.storage().rebuild().recorded,
                                false,
                                0)));
    }

    /**
     * A failed rewind leaves a directory that looks like a primary's. Its commits are still those that the decision has
     * discarded.
     */
    private static WalStorage.Discard.Known unlessBegun(StepContext step, WalStorage.Discard.Known discard) {
        var begun = step.persisted.stored().rebuilds().reversed().stream()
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
    static boolean waitsForUpstream(StepContext step, ServerWork work, DiscardedWal wal) {
        var running = step.server.storage().rebuild();
        if (running.unpublished >= MAX_ATTEMPTS) {
            assessed(step, work, new WalStorage.Discard.Known(Optional.of(wal), Optional.empty()));
            return false;
        }
        set(step, new Rebuilding(Optional.empty(), running.recorded, false, running.unpublished + 1));
        return true;
    }

    private static Rebuild describe(
            StepContext step, Rebuild.Method method, Upstream source, WalStorage.Discard.Known discard) {
        var wal = step.persisted.stored().kept().or(discard::wal);
        return new Rebuild(
                Long.toHexString(step.now),
                method,
                step.persisted.accepted(),
                source.instance(),
                reason(step, discard),
                wal,
                discard.unreadable());
    }

    private static String reason(StepContext step, WalStorage.Discard.Known discard) {
        if (TaskQueue.isReinitializing(step)) {
            return "reinit was requested";
        }
        return switch (step.server.directory().orElseThrow()) {
            case DataDirectory.Absent _ -> "there is no data directory";
            case DataDirectory.Unusable(var why) -> "the data directory is unusable: " + why;
            case DataDirectory.Present _
            when Following.hasReplacedSystem(step) -> "the cluster was restored to another major version";
            case DataDirectory.Present _ when discard.unreadable().isPresent() -> "its WAL is damaged";
            case DataDirectory.Present _
            when step.rejoin.compatibility().orElse(null) instanceof Fit.WalRemoved(var why) -> why;
            case DataDirectory.Present _ ->
                WalIntegrity.damage(step)
                        .map(WalDamage::cause)
                        .or(() -> step.rejoin.why().filter(_ -> step.rejoin.mustClone()))
                        .orElse(
                                discard.wal().isPresent()
                                        ? "its timeline has diverged"
                                        : "restarts did not make it stream");
        };
    }

    static void ended(StepContext step, ServerWork work, boolean done) {
        if (work instanceof ServerWork.Rewind || work instanceof ServerWork.Clone) {
            set(
                    step,
                    done
                            ? NONE
                            : new Rebuilding(
                                    Optional.empty(), step.server.storage().rebuild().recorded, false, 0));
        }
        if (done && work instanceof ServerWork.QuarantineWal) {
            var running = step.server.storage().rebuild();
            set(step, new Rebuilding(running.discard, running.recorded, true, 0));
        }
        if (done && work instanceof ServerWork.Clone) {
            PersistedStateUpdater.cloned(step);
        }
        if (done && work instanceof ServerWork.DeleteData) {
            PersistedStateUpdater.dataDeleted(step);
        }
        if (done
                && (work instanceof ServerWork.Clone
                        || work instanceof ServerWork.DeleteData
                        || work instanceof ServerWork.TakeRestored)) {
            PersistedStateUpdater.clearKeptWal(step);
        }
    }

    /**
     * Runs a member that keeps its data without an upstream, until a primary has all of its WAL.
     *
     * @return false if it is free to follow {@code leader}
     */
    static boolean keepsWal(StepContext step, boolean leaderReady, Upstream leader) {
        if (step.persisted.stored().kept().isEmpty()) {
            return false;
        }
        var fit = step.rejoin.compatibility().orElse(null);
        // The upstream of a standby cluster may be behind for a while, or on a fork that it will leave.
        var mayCatchUp = step.persisted
                .history()
                .filter(RecordedHistory::followsUpstream)
                .isPresent();
        var hasCaughtUp = mayCatchUp
                && (fit instanceof Fit.InArchive
                        || (fit instanceof Fit.Diverged(var fork, var _)
                                && !step.persisted
                                        .stored()
                                        .kept()
                                        .orElseThrow()
                                        .from()
                                        .isAtLeast(fork)));
        if (fit instanceof Fit.CanStream
                || hasCaughtUp
                || step.server.directory().orElse(null) instanceof DataDirectory.Absent) {
            PersistedStateUpdater.clearKeptWal(step);
            return false;
        }
        step.blockedBy("it keeps WAL that the primary lacks");
        var isUndecided = mayCatchUp
                || fit == null
                || fit instanceof Fit.Unknown
                || fit instanceof Fit.Untold
                || fit instanceof Fit.Ahead;
        if (!step.server.isUp()) {
            if (AgentDecider.inspectStopped(step) && step.mayTry()) {
                step.begin(new ServerWork.StartAlone());
            }
        } else if (leaderReady
                && isUndecided
                && step.work.background().isEmpty()
                && RejoinProgress.beginCheck(step, COMPARE_AGAIN)) {
            step.begin(new ServerWork.CheckFit(leader));
        }
        return true;
    }

    private static void set(StepContext step, Rebuilding next) {
        ServerViewUpdater.storageChanged(step, step.server.storage().withRebuild(next));
    }
}
