package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport.Outcome;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks that orchestrators request. They run in order and once each; their outcomes are saved and reported. */
final class Errands {

    /** A task that has not ended by then has failed. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private static final int MOST_ERRANDS = 16;

    private Errands() {}

    /** @return false if the queue is full */
    static boolean offer(Turn turn, OperationId operation, ToAgent.Work work) {
        if (turn.errands.size() >= MOST_ERRANDS) {
            return false;
        }
        turn.errands = Stream.concat(turn.errands.stream(), Stream.of(new Errand(operation, work, false, turn.now)))
                .toList();
        return true;
    }

    /** A task that has begun is not cancelled. */
    static void cancel(Turn turn, OperationId operation) {
        var begun = first(turn).filter(errand -> errand.begun() || !turn.duty.isIdle());
        var kept = turn.errands.stream()
                .filter(errand -> !errand.operation().equals(operation)
                        || begun.filter(errand::equals).isPresent())
                .toList();
        if (kept.size() < turn.errands.size()) {
            turn.errands = kept;
            PersistentState.taskEnded(turn, new Outcome(operation, Optional.of("cancelled")));
        }
    }

    /** Whether a requested restart is under way, which waits for no further decision. */
    static boolean isRestarting(Turn turn) {
        return first(turn)
                .filter(errand -> errand.work() == ToAgent.Work.RESTART && errand.begun())
                .isPresent();
    }

    /** Whether an operator has asked for a clone, which may discard anything. */
    static boolean isReinitializing(Turn turn) {
        return first(turn)
                .filter(errand -> errand.work() == ToAgent.Work.REINIT)
                .isPresent();
    }

    private static Optional<Errand> first(Turn turn) {
        return turn.errands.isEmpty() ? Optional.empty() : Optional.of(turn.errands.getFirst());
    }

    /**
     * Advances the oldest task.
     *
     * @return whether the task needs the server in this step
     */
    static boolean advance(Turn turn) {
        while (!turn.errands.isEmpty() && turn.duty.isIdle()) {
            var errand = turn.errands.getFirst();
            if (turn.isDue(errand.sinceNanos() + LIMIT.toNanos()) && !isRecovering(turn, errand)) {
                finish(turn, Optional.of("timed out after " + LIMIT.toMinutes() + " minutes"));
                continue;
            }
            var before = turn.errands.size();
            var mine = switch (errand.work()) {
                case CHECKPOINT -> checkpoint(turn);
                case RESTART -> restart(turn, errand);
                case REINIT -> reinitialize(turn);
                case DELETE_DATA -> deleteData(turn);
                case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER ->
                    throw new IllegalStateException("not the server's work");
            };
            if (mine || turn.errands.size() == before) {
                return mine;
            }
        }
        return !turn.duty.isIdle();
    }

    /** The recovery after a restart grows with the data, and ends by itself when it stalls. */
    private static boolean isRecovering(Turn turn, Errand errand) {
        var state = turn.server.seen().state();
        return errand.begun() && (state == ServerState.STARTING || state == ServerState.RUNNING);
    }

    private static boolean checkpoint(Turn turn) {
        if (!turn.server.isUp()) {
            finish(turn, Optional.of("PostgreSQL is not running"));
            return false;
        }
        if (turn.duty.side().isEmpty()) {
            // A new WAL segment could take the last of an almost full disk.
            turn.serve(new ServerWork.Checkpoint(Shortages.of(turn.server.seen())
                    .filter(Shortages::stopsWrites)
                    .isEmpty()));
        }
        return false;
    }

    private static boolean restart(Turn turn, Errand errand) {
        var goal = turn.pledge.assignment();
        if (goal.isEmpty() || goal.get() instanceof Assignment.Rest) {
            finish(turn, Optional.of("this instance is meant to stay stopped"));
            return false;
        }
        if (!errand.begun()) {
            turn.errands = Stream.concat(
                            Stream.of(errand.begin()), turn.errands.stream().skip(1))
                    .toList();
            // A requested restart skips the backoff of earlier failures; new failures back off as usual.
            RepairProgress.endBackoff(turn);
            if (turn.server.isUp()) {
                turn.serve(turn.stop());
                return true;
            }
            return false;
        }
        if (turn.server.isUp() && turn.server.seen().state() == ServerState.RUNNING) {
            finish(turn, Optional.empty());
        }
        return false;
    }

    private static boolean reinitialize(Turn turn) {
        var goal = turn.pledge.assignment().orElse(null);
        var leadsStandbys = StandbyLeading.isTo(turn)
                && goal instanceof Assignment.Lead lead
                && !StandbyLeading.keepsWal(turn, lead);
        if (!leadsStandbys && !(goal instanceof Assignment.Follow)) {
            finish(turn, Optional.of("only a standby can be reinitialized"));
            return false;
        }
        var upstream = AgentDecider.upstream(turn);
        if (upstream.isEmpty() || (goal instanceof Assignment.Follow follow && !follow.leaderReady())) {
            finish(turn, Optional.of("there is no primary to clone from"));
            return false;
        }
        if (turn.server.mayWrite()) {
            return false;
        }
        if (turn.server.isUp()) {
            turn.serve(turn.stop());
        } else {
            Following.copyNow(turn, upstream.get());
        }
        return true;
    }

    private static boolean deleteData(Turn turn) {
        if (turn.pledge
                .assignment()
                .filter(goal -> goal instanceof Assignment.Rest)
                .isEmpty()) {
            finish(
                    turn,
                    Optional.of("the data directory can be deleted only on an instance that is meant to stay stopped"));
            return false;
        }
        if (turn.server.isUp()) {
            return false;
        }
        turn.serve(new ServerWork.DeleteData());
        return true;
    }

    /** Work on the server has ended, which may end the oldest task. */
    static void ended(Turn turn, ServerWork work, Optional<String> failure) {
        first(turn).ifPresent(errand -> {
            var own = switch (errand.work()) {
                case CHECKPOINT -> work instanceof ServerWork.Checkpoint;
                case REINIT ->
                    work instanceof ServerWork.Clone
                            || work instanceof ServerWork.AssessDiscard
                            || (work instanceof ServerWork.QuarantineWal && failure.isPresent());
                case DELETE_DATA -> work instanceof ServerWork.DeleteData;
                case RESTART -> errand.begun() && work.startsProcess() && failure.isPresent();
                case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER -> false;
            };
            if (own) {
                finish(turn, failure);
            } else if (failure.isEmpty()
                    && (work instanceof ServerWork.QuarantineWal || work instanceof ServerWork.Stop)) {
                advanced(turn);
            }
        });
    }

    /** A step of a reinit that grows with the data has ended, so the limit begins again. */
    static void advanced(Turn turn) {
        first(turn)
                .filter(_ -> isReinitializing(turn))
                .ifPresent(errand -> turn.errands = Stream.concat(
                                Stream.of(new Errand(errand.operation(), errand.work(), errand.begun(), turn.now)),
                                turn.errands.stream().skip(1))
                        .toList());
    }

    private static void finish(Turn turn, Optional<String> failure) {
        var errand = turn.errands.getFirst();
        turn.errands = turn.errands.stream().skip(1).toList();
        PersistentState.taskEnded(turn, new Outcome(errand.operation(), failure));
    }
}
