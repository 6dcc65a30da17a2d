package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.RunningWork;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the work under way on the server ({@link RunningWork}) and hands each result to the owners of the state that it changes. Work
 * begins in {@link StepContext#begin} and {@link StepContext#kill}.
 */
final class ServerTasks {

    private static final Duration KILL_RETRY = Duration.ofMillis(100);
    private static final Duration KILL_AGAIN = Duration.ofMillis(50);

    private ServerTasks() {}

    static void began(StepContext step, long id, ServerWork work) {
        step.work = step.work.begin(id, work);
    }

    static void killBegan(StepContext step, long id) {
        step.work = step.work.killing(id);
    }

    static void progressed(StepContext step, long id, Progress progress) {
        if (step.work.main().filter(busy -> busy.id() == id).isPresent()) {
            step.work = step.work.progress(progress);
        }
    }

    /** The result of a comparison with the previous upstream is not waited for, and is ignored if it comes. */
    static void abandonTimelineCheck(StepContext step) {
        step.work = step.work.withoutTimelineCheck();
    }

    /** Whether {@link ServerWork.Count} may begin. A primary's commits depend on it, so there the backoff of other work does not delay it. */
    static boolean mayChangeSync(StepContext step) {
        return step.work.mayChangeSync()
                && ((step.server.lastPoll().isWritable() && step.isDue(step.work.syncChangeNotBefore()))
                        || step.mayTry());
    }

    static void requestReconfigure(StepContext step) {
        step.work = step.work.withReconfigure(true);
    }

    /** @return whether that work was begun */
    static boolean reconfigureIfRequested(StepContext step) {
        if (!step.work.reconfigure()) {
            return false;
        }
        step.work = step.work.withReconfigure(false);
        step.begin(new ServerWork.Reconfigure(step.settings()));
        return true;
    }

    static void ended(StepContext step, Input.WorkEnded ended) {
        if (step.work.kill().filter(id -> id == ended.id()).isPresent()) {
            killEnded(step, ended.result());
            return;
        }
        step.work.workOf(ended.id()).ifPresent(work -> workEnded(step, work, ended.result()));
    }

    private static void killEnded(StepContext step, WorkResult result) {
        var done = result instanceof WorkResult.Plain(var outcome) && outcome instanceof Outcome.Done;
        if (done && !step.work.isStarting()) {
            step.work = step.work.killed(step.now);
            ServerViewUpdater.wentDown(step);
        } else {
            step.work = step.work.killed(step.in(done ? KILL_AGAIN : KILL_RETRY));
            ServerViewUpdater.mayHaveSurvived(step);
        }
    }

    private static void workEnded(StepContext step, ServerWork work, WorkResult result) {
        if (work instanceof ServerWork.Initialize && result instanceof WorkResult.Plain(Outcome.Done _)) {
            step.work
                    .main()
                    .flatMap(RunningWork.Entry::progress)
                    .flatMap(PostgresServer.Progress::recovered)
                    .ifPresent(recovered -> PersistedStateUpdater.taskEnded(
                            step,
                            new AgentReport.Outcome(
                                    AgentReport.Outcome.FIRST, Optional.empty(), Optional.of(recovered))));
        }
        step.work = step.work.end(work);
        if (work.startsProcess() && step.work.kill().isPresent()) {
            // That kill may have run before there was a process, so its result proves nothing.
            step.work = step.work.killed(step.now);
        }
        if (!work.runsInBackground()) {
            ServerViewUpdater.ignoreEarlierPolls(step);
        }
        switch (result) {
            case WorkResult.Plain(var outcome) -> conclude(step, work, outcome);
            case WorkResult.Adopted(var running, var async) -> {
                ServerViewUpdater.adopted(step, running);
                SyncStandbyRules.adopted(step, async);
            }
            case WorkResult.Inspected(var directory) -> ServerViewUpdater.inspected(step, directory);
            case WorkResult.EndOfWal found -> ServerViewUpdater.endOfWalFound(step, found);
            case WorkResult.Fitted(var fit) -> RejoinProgress.compared(step, work, fit);
            case WorkResult.Replayed(var replay) -> ReplayGate.awaited(step, replay);
            case WorkResult.WalChecked(var check) -> {
                WalIntegrity.checked(step, work, check);
                ReplayGate.checked(step, work, check);
            }
            case WorkResult.Assessed(WalStorage.Discard.Known known) -> {
                Rebuilding.assessed(step, work, known);
                TaskQueue.advanced(step);
            }
            case WorkResult.Assessed(WalStorage.Discard.Unpublished(var wal)) -> {
                if (Rebuilding.waitsForUpstream(step, work, wal)) {
                    conclude(
                            step,
                            work,
                            new Outcome.Failed("the upstream has not said yet whether it gave up " + wal.words()));
                }
            }
            case WorkResult.Assessed(WalStorage.Discard.Unknown(var why)) ->
                conclude(step, work, new Outcome.Failed(why));
            case WorkResult.Counted counted -> {
                if (work instanceof ServerWork.Count count) {
                    SyncStandbyRules.changeEnded(step, count, counted);
                }
                conclude(step, work, counted.outcome());
            }
        }
    }

    private static void conclude(StepContext step, ServerWork work, Outcome outcome) {
        var failure = failure(outcome);
        TaskQueue.ended(step, work, failure);
        Rebuilding.ended(step, work, failure.isEmpty());
        DiscardPublication.ended(step, work, failure.isEmpty());
        if (failure.isEmpty()) {
            ServerViewUpdater.done(step, work);
            SyncStandbyRules.done(step, work);
            RejoinProgress.done(step, work);
            return;
        }
        if (work instanceof ServerWork.Reconfigure) {
            requestReconfigure(step);
        } else if (work instanceof ServerWork.Count) {
            step.work = step.work.changingSync(Optional.empty(), step.in(RejoinProgress.RETRY_SYNC_CHANGE));
        }
        ServerViewUpdater.failed(step, work, reason(step, work, failure.get()));
        RejoinProgress.failed(step, work, failure.get(), outcome instanceof Outcome.TimedOut);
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
    static String reason(StepContext step, ServerWork work, String why) {
        var restores = work instanceof ServerWork.Initialize
                && step.config.settings().databaseSettings().origin().isPresent();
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
            case ServerWork.OnStorage _ -> LogMessages.of(work);
            case ServerWork.Converge _ -> "applying roles, databases and slots";
            case ServerWork.Checkpoint _ -> "checkpoint";
            case ServerWork.TakeRestored _ -> "switching to the restored data";
            case ServerWork.DiscardReplaced _ -> "deleting the replaced data directory";
            case ServerWork.DeleteData _ -> "deleting the data directory";
            case ServerWork.Reconfigure _ -> "applying the configuration";
        };
    }
}
