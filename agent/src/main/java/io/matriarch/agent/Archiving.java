package io.matriarch.agent;

import io.matriarch.agent.Archive.Job;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.IntegrityReport;
import io.matriarch.protocol.spec.BackupType;
import java.time.Duration;
import java.util.Optional;

/**
 * Backups, restores and the WAL archive. They do not change the server and may take hours, so nothing waits for them. A
 * backup fails when the server stops. A restore goes into a separate directory, which only {@link Leading} switches to.
 */
final class Archiving {

    private static final Duration LOOK = Duration.ofSeconds(30);

    /** A check that has not returned by then is taken as lost; its own timeout is shorter. */
    private static final Duration LOOK_LIMIT = Duration.ofMinutes(10);

    private Archiving() {}

    /** Empty for a task that does not use the repository. */
    static Optional<Job> jobOf(ToAgent.Perform perform) {
        return switch (perform.work()) {
            case BACKUP_FULL -> Optional.of(new Job.Backup(BackupType.FULL, false));
            case TAKE_OVER -> Optional.of(new Job.Backup(BackupType.FULL, true));
            case BACKUP_DIFF -> Optional.of(new Job.Backup(BackupType.DIFF, false));
            case BACKUP_INCR -> Optional.of(new Job.Backup(BackupType.INCR, false));
            case RESTORE -> perform.restoration().map(Job.Restore::new);
            case CHECKPOINT, RESTART, REINIT, DELETE_DATA -> Optional.empty();
        };
    }

    static void order(Turn turn, OperationId operation, Job job) {
        if (turn.archive.job().isPresent()) {
            var other = turn.archive.job().get().job();
            end(turn, operation, Optional.of("another %s is in progress".formatted(other.word())));
        } else {
            turn.archive =
                    turn.archive.ordered(new Archive.Ordered(operation, job, Optional.empty(), Optional.empty()));
        }
    }

    /** A job that has begun ends when its program has exited. Restored data that the assignment promotes is kept. */
    static void cancel(Turn turn, OperationId operation) {
        var job = turn.archive.job().filter(ordered -> ordered.operation().equals(operation));
        var isInUse = turn.pledge.assignment().orElse(null) instanceof Assignment.Lead lead
                && lead.restored().equals(Optional.of(operation));
        if (job.isPresent() && job.get().id().isEmpty()) {
            turn.archive = turn.archive.over();
            end(turn, operation, Optional.of("cancelled"));
        } else if (!isInUse
                && (job.isPresent() || turn.config.settings().around().backups().isPresent())) {
            turn.act(new Action.CancelJob(operation, job.flatMap(Archive.Ordered::id)));
        }
    }

    /** Begins the requested job, and checks the repository at intervals. */
    static void pursue(Turn turn) {
        if (turn.config.settings().around().backups().isEmpty()) {
            turn.archive.job().filter(job -> job.id().isEmpty()).ifPresent(job -> {
                turn.archive = turn.archive.over();
                end(
                        turn,
                        job.operation(),
                        Optional.of("backups are not configured for this cluster (pgbackrest_enabled)"));
            });
            turn.archive = turn.archive.forgotten();
            return;
        }
        if (turn.duty.reconfigure() || turn.duty.isAt(ServerWork.Reconfigure.class)) {
            // pgBackRest's configuration is being written.
            return;
        }
        var leads = turn.server.isUp() && turn.server.seen().isWritable();
        turn.archive.job().filter(job -> job.id().isEmpty()).ifPresent(job -> begin(turn, job, leads));
        var stuck = turn.archive.looking().isPresent() && turn.isDue(turn.archive.lookedNanos() + LOOK_LIMIT.toNanos());
        var due = turn.archive.looking().isEmpty()
                && (leads != turn.archive.led() || turn.isDue(turn.archive.lookedNanos() + LOOK.toNanos()));
        if (turn.server.data().isPresent() && (stuck || due)) {
            var id = turn.nextId();
            turn.archive = turn.archive.looking(id, leads, turn.now);
            turn.act(new Action.LookAtArchive(id, turn.settings(), leads));
        }
    }

    private static void begin(Turn turn, Archive.Ordered ordered, boolean leads) {
        switch (ordered.job()) {
            case Job.Backup(var type, var takesOver) -> {
                if (leads) {
                    var id = turn.nextId();
                    turn.archive = turn.archive.ordered(ordered.begun(id));
                    turn.act(new Action.Backup(id, turn.settings(), type, takesOver));
                } else {
                    turn.archive = turn.archive.over();
                    end(
                            turn,
                            ordered.operation(),
                            Optional.of("a backup needs a primary that accepts writes, and this instance is not one"));
                }
            }
            case Job.Restore(var restoration) -> {
                var id = turn.nextId();
                turn.archive = turn.archive.ordered(ordered.begun(id));
                turn.act(new Action.Restore(id, turn.settings(), ordered.operation(), restoration));
            }
        }
    }

    static void seen(Turn turn, long id, ArchiveReport report) {
        if (turn.archive.looking().filter(looking -> looking == id).isPresent()) {
            turn.archive = turn.archive.seen(report);
        }
    }

    static void seen(Turn turn, IntegrityReport report) {
        turn.archive = turn.archive.withIntegrity(report);
    }

    static void progressed(Turn turn, long id, Progress progress) {
        turn.archive
                .job()
                .filter(job -> job.isAt(id))
                .ifPresent(job -> turn.archive = turn.archive.ordered(job.progressed(progress)));
    }

    static void ended(Turn turn, long id, Outcome outcome) {
        turn.archive.job().filter(job -> job.isAt(id)).ifPresent(job -> {
            turn.archive = turn.archive.over();
            PersistentState.taskEnded(
                    turn,
                    new AgentReport.Outcome(
                            job.operation(),
                            ServerTasks.failure(outcome),
                            job.progress().flatMap(Progress::recovered)));
        });
    }

    private static void end(
            Turn turn,
            OperationId operation,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<String> failure) {
        PersistentState.taskEnded(turn, new AgentReport.Outcome(operation, failure));
    }
}
