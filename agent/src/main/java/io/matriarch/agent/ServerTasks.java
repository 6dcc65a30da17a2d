package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.agent.AgentReport;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the work under way on the server ({@link Duty}) and hands each result to the owners of the state that it changes. Work
 * begins in {@link Turn#serve} and {@link Turn#kill}.
 */
final class ServerTasks {

    private static final Duration KILL_RETRY = Duration.ofMillis(100);
    private static final Duration KILL_AGAIN = Duration.ofMillis(50);

    private ServerTasks() {}

    static void began(Turn turn, long id, ServerWork work) {
        turn.duty = turn.duty.begin(id, work);
    }

    static void killBegan(Turn turn, long id) {
        turn.duty = turn.duty.killing(id);
    }

    static void progressed(Turn turn, long id, Progress progress) {
        if (turn.duty.busy().filter(busy -> busy.id() == id).isPresent()) {
            turn.duty = turn.duty.progress(progress);
        }
    }

    /** The result of a comparison with the previous upstream is not waited for, and is ignored if it comes. */
    static void abandonFitCheck(Turn turn) {
        turn.duty = turn.duty.withoutQuestion();
    }

    /** Whether {@link ServerWork.Count} may begin. A primary's commits depend on it, so there the backoff of other work does not delay it. */
    static boolean mayCount(Turn turn) {
        return turn.duty.mayCount()
                && ((turn.server.seen().isWritable() && turn.isDue(turn.duty.countNotBefore())) || turn.mayTry());
    }

    static void requestReconfigure(Turn turn) {
        turn.duty = turn.duty.withReconfigure(true);
    }

    /** @return whether that work was begun */
    static boolean reconfigureIfRequested(Turn turn) {
        if (!turn.duty.reconfigure()) {
            return false;
        }
        turn.duty = turn.duty.withReconfigure(false);
        turn.serve(new ServerWork.Reconfigure(turn.settings()));
        return true;
    }

    static void ended(Turn turn, Input.Ended ended) {
        if (turn.duty.kill().filter(id -> id == ended.id()).isPresent()) {
            killEnded(turn, ended.result());
            return;
        }
        turn.duty.workOf(ended.id()).ifPresent(work -> workEnded(turn, work, ended.result()));
    }

    private static void killEnded(Turn turn, WorkResult result) {
        var done = result instanceof WorkResult.Plain(var outcome) && outcome instanceof Outcome.Done;
        if (done && !turn.duty.isStarting()) {
            turn.duty = turn.duty.killed(turn.now);
            ServerNews.wentDown(turn);
        } else {
            turn.duty = turn.duty.killed(turn.in(done ? KILL_AGAIN : KILL_RETRY));
            ServerNews.mayHaveSurvived(turn);
        }
    }

    private static void workEnded(Turn turn, ServerWork work, WorkResult result) {
        if (work instanceof ServerWork.Initialize && result instanceof WorkResult.Plain(Outcome.Done _)) {
            turn.duty
                    .busy()
                    .flatMap(Duty.Busy::progress)
                    .flatMap(PostgresServer.Progress::recovered)
                    .ifPresent(recovered -> PersistentState.taskEnded(
                            turn,
                            new AgentReport.Outcome(
                                    AgentReport.Outcome.FIRST, Optional.empty(), Optional.of(recovered))));
        }
        turn.duty = turn.duty.end(work);
        if (work.startsProcess() && turn.duty.kill().isPresent()) {
            // That kill may have run before there was a process, so its result proves nothing.
            turn.duty = turn.duty.killed(turn.now);
        }
        if (!work.runsBeside()) {
            ServerNews.distrustOlder(turn);
        }
        switch (result) {
            case WorkResult.Plain(var outcome) -> conclude(turn, work, outcome);
            case WorkResult.Adopted(var running, var async) -> {
                ServerNews.adopted(turn, running);
                Acknowledgements.adopted(turn, async);
            }
            case WorkResult.Inspected(var directory) -> ServerNews.inspected(turn, directory);
            case WorkResult.EndOfWal found -> ServerNews.endOfWalFound(turn, found);
            case WorkResult.Fitted(var fit) -> RepairProgress.fitted(turn, work, fit);
            case WorkResult.Replayed(var replay) -> ReplayGate.awaited(turn, replay);
            case WorkResult.WalChecked(var check) -> {
                WalIntegrity.checked(turn, work, check);
                ReplayGate.checked(turn, work, check);
            }
            case WorkResult.Assessed(WalStorage.Discard.Known known) -> {
                Rebuilding.assessed(turn, work, known);
                Errands.advanced(turn);
            }
            case WorkResult.Assessed(WalStorage.Discard.Unpublished(var wal)) -> {
                if (Rebuilding.waitsForUpstream(turn, work, wal)) {
                    conclude(
                            turn,
                            work,
                            new Outcome.Failed("the upstream has not said yet whether it gave up " + wal.words()));
                }
            }
            case WorkResult.Assessed(WalStorage.Discard.Unknown(var why)) ->
                conclude(turn, work, new Outcome.Failed(why));
            case WorkResult.Counted counted -> {
                if (work instanceof ServerWork.Count count) {
                    Acknowledgements.countEnded(turn, count, counted);
                }
                conclude(turn, work, counted.outcome());
            }
        }
    }

    private static void conclude(Turn turn, ServerWork work, Outcome outcome) {
        var failure = failure(outcome);
        Errands.ended(turn, work, failure);
        Rebuilding.ended(turn, work, failure.isEmpty());
        Publishing.ended(turn, work, failure.isEmpty());
        if (failure.isEmpty()) {
            ServerNews.done(turn, work);
            Acknowledgements.done(turn, work);
            RepairProgress.done(turn, work);
            return;
        }
        if (work instanceof ServerWork.Reconfigure) {
            requestReconfigure(turn);
        } else if (work instanceof ServerWork.Count) {
            turn.duty = turn.duty.counting(Optional.empty(), turn.in(RepairProgress.COUNT_AGAIN));
        }
        ServerNews.failed(turn, work, reason(turn, work, failure.get()));
        RepairProgress.failed(turn, work, failure.get(), outcome instanceof Outcome.TimedOut);
    }

    /** Why it was not done; empty when it was. */
    static Optional<String> failure(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done() -> Optional.empty();
            case Outcome.Failed(var why) -> Optional.of(why);
            case Outcome.TimedOut(var what) -> Optional.of("timed out: " + what);
        };
    }

    /** The failure with the name of the work, for reports. */
    static String reason(Turn turn, ServerWork work, String why) {
        var restores = work instanceof ServerWork.Initialize
                && turn.config.settings().inside().origin().isPresent();
        return (restores ? "the recovery of pg_pitr" : describe(work)) + " failed: " + why;
    }

    private static String describe(ServerWork work) {
        return switch (work) {
            case ServerWork.Adopt _ -> "checking for a running PostgreSQL";
            case ServerWork.Inspect _ -> "inspecting the data directory";
            case ServerWork.Initialize _ -> "initdb";
            case ServerWork.StartPrimary _ -> "start as primary";
            case ServerWork.StartStandby _, ServerWork.StartAlone _ -> "start as standby";
            case ServerWork.Promote _ -> "promotion";
            case ServerWork.Follow _ -> "changing the upstream";
            case ServerWork.Detach _ -> "detaching from the upstream";
            case ServerWork.Count _ -> "setting synchronous_standby_names";
            case ServerWork.Stop _ -> "shutdown";
            case ServerWork.Clone _ -> "clone";
            case ServerWork.Rewind _ -> "rewind";
            case ServerWork.CheckFit _ -> "comparing timeline histories";
            case ServerWork.FindEndOfWal _ -> "finding the end of WAL";
            case ServerWork.OnStorage _ -> AgentStory.of(work);
            case ServerWork.Converge _ -> "applying roles, databases and slots";
            case ServerWork.Checkpoint _ -> "checkpoint";
            case ServerWork.TakeRestored _ -> "switching to the restored data";
            case ServerWork.DiscardReplaced _ -> "deleting the replaced data directory";
            case ServerWork.DeleteData _ -> "deleting the data directory";
            case ServerWork.Reconfigure _ -> "applying the configuration";
        };
    }
}
