package io.matriarch.agent.rules;

import io.matriarch.agent.state.RequestedTask;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport.Outcome;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks that orchestrators request. They run in order and once each; their outcomes are saved and reported. */
final class TaskQueue {

    /** A task that has not ended by then has failed. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_TASKS = 16;

    private TaskQueue() {}

    /** @return false if the queue is full */
    static boolean offer(StepContext step, OperationId operation, ToAgent.Work work) {
        if (step.tasks.size() >= MAX_TASKS) {
            return false;
        }
        step.tasks = Stream.concat(step.tasks.stream(), Stream.of(new RequestedTask(operation, work, false, step.now)))
                .toList();
        return true;
    }

    /** A task that has begun is not cancelled. */
    static void cancel(StepContext step, OperationId operation) {
        var begun = first(step).filter(task -> task.begun() || !step.work.isIdle());
        var kept = step.tasks.stream()
                .filter(task -> !task.operation().equals(operation)
                        || begun.filter(task::equals).isPresent())
                .toList();
        if (kept.size() < step.tasks.size()) {
            step.tasks = kept;
            PersistedStateUpdater.taskEnded(step, new Outcome(operation, Optional.of("cancelled")));
        }
    }

    /** Whether a requested restart is under way, which waits for no further decision. */
    static boolean isRestarting(StepContext step) {
        return first(step)
                .filter(task -> task.work() == ToAgent.Work.RESTART && task.begun())
                .isPresent();
    }

    /** Whether an operator has asked for a clone, which may discard anything. */
    static boolean isReinitializing(StepContext step) {
        return first(step).filter(task -> task.work() == ToAgent.Work.REINIT).isPresent();
    }

    private static Optional<RequestedTask> first(StepContext step) {
        return step.tasks.isEmpty() ? Optional.empty() : Optional.of(step.tasks.getFirst());
    }

    /**
     * Advances the oldest task.
     *
     * @return whether the task needs the server in this step
     */
    static boolean advance(StepContext step) {
        while (!step.tasks.isEmpty() && step.work.isIdle()) {
            var task = step.tasks.getFirst();
            if (step.isDue(task.sinceNanos() + TIMEOUT.toNanos()) && !isRecovering(step, task)) {
                finish(step, Optional.of("timed out after " + TIMEOUT.toMinutes() + " minutes"));
                continue;
            }
            var before = step.tasks.size();
            var mine = switch (task.work()) {
                case CHECKPOINT -> checkpoint(step);
                case RESTART -> restart(step, task);
                case REINIT -> reinitialize(step);
                case DELETE_DATA -> deleteData(step);
                case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER ->
                    throw new IllegalStateException("not the server's work");
            };
            if (mine || step.tasks.size() == before) {
                return mine;
            }
        }
        return !step.work.isIdle();
    }

    /** The recovery after a restart grows with the data, and ends by itself when it stalls. */
    private static boolean isRecovering(StepContext step, RequestedTask task) {
        var state = step.server.lastPoll().state();
        return task.begun() && (state == ServerState.STARTING || state == ServerState.RUNNING);
    }

    private static boolean checkpoint(StepContext step) {
        if (!step.server.isUp()) {
            finish(step, Optional.of("PostgreSQL is not running"));
            return false;
        }
        if (step.work.background().isEmpty()) {
            // A new WAL segment could take the last of an almost full disk.
            step.begin(new ServerWork.Checkpoint(ResourceChecks.of(step.server.lastPoll())
                    .filter(ResourceChecks::stopsWrites)
                    .isEmpty()));
        }
        return false;
    }

    private static boolean restart(StepContext step, RequestedTask task) {
        var goal = step.persisted.assignment();
        if (goal.isEmpty() || goal.get() instanceof Assignment.Rest) {
            finish(step, Optional.of("this instance is meant to stay stopped"));
            return false;
        }
        if (!task.begun()) {
            step.tasks = Stream.concat(
                            Stream.of(task.begin()), step.tasks.stream().skip(1))
                    .toList();
            // A requested restart skips the backoff of earlier failures; new failures back off as usual.
            RejoinProgress.endBackoff(step);
            if (step.server.isUp()) {
                step.begin(step.stop());
                return true;
            }
            return false;
        }
        if (step.server.isUp() && step.server.lastPoll().state() == ServerState.RUNNING) {
            finish(step, Optional.empty());
        }
        return false;
    }

    private static boolean reinitialize(StepContext step) {
        var goal = step.persisted.assignment().orElse(null);
        var leadsStandbys = StandbyLeading.isAssigned(step)
                && goal instanceof Assignment.Lead lead
                && !StandbyLeading.keepsWal(step, lead);
        if (!leadsStandbys && !(goal instanceof Assignment.Follow)) {
            finish(step, Optional.of("only a standby can be reinitialized"));
            return false;
        }
        var upstream = AgentDecider.upstream(step);
        if (upstream.isEmpty() || (goal instanceof Assignment.Follow follow && !follow.leaderReady())) {
            finish(step, Optional.of("there is no primary to clone from"));
            return false;
        }
        if (step.server.mayWrite()) {
            return false;
        }
        if (step.server.isUp()) {
            step.begin(step.stop());
        } else {
            Following.cloneNow(step, upstream.get());
        }
        return true;
    }

    private static boolean deleteData(StepContext step) {
        if (step.persisted
                .assignment()
                .filter(goal -> goal instanceof Assignment.Rest)
                .isEmpty()) {
            finish(
                    step,
                    Optional.of("the data directory can be deleted only on an instance that is meant to stay stopped"));
            return false;
        }
        if (step.server.isUp()) {
            return false;
        }
        step.begin(new ServerWork.DeleteData());
        return true;
    }

    /** Work on the server has ended, which may end the oldest task. */
    static void ended(StepContext step, ServerWork work, Optional<String> failure) {
        first(step).ifPresent(task -> {
            var own = switch (task.work()) {
                case CHECKPOINT -> work instanceof ServerWork.Checkpoint;
                case REINIT ->
                    work instanceof ServerWork.Clone
                            || work instanceof ServerWork.AssessDiscard
                            || (work instanceof ServerWork.QuarantineWal && failure.isPresent());
                case DELETE_DATA -> work instanceof ServerWork.DeleteData;
                case RESTART -> task.begun() && work.startsProcess() && failure.isPresent();
                case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER -> false;
            };
            if (own) {
                finish(step, failure);
            } else if (failure.isEmpty()
                    && (work instanceof ServerWork.QuarantineWal || work instanceof ServerWork.Stop)) {
                advanced(step);
            }
        });
    }

    /** A step of a reinit that grows with the data has ended, so the limit begins again. */
    static void advanced(StepContext step) {
        first(step)
                .filter(_ -> isReinitializing(step))
                .ifPresent(task -> step.tasks = Stream.concat(
                                Stream.of(new RequestedTask(task.operation(), task.work(), task.begun(), step.now)),
                                step.tasks.stream().skip(1))
                        .toList());
    }

    private static void finish(StepContext step, Optional<String> failure) {
        var task = step.tasks.getFirst();
        step.tasks = step.tasks.stream().skip(1).toList();
        PersistedStateUpdater.taskEnded(step, new Outcome(task.operation(), failure));
    }
}
