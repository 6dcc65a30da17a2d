package io.matriarch.agent;

import io.matriarch.protocol.Withers;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.IntegrityReport;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.Restoration;
import java.util.Optional;

/**
 * The state of backups, restores and the WAL archive.
 *
 * @param job the requested backup or restore that has not ended
 * @param looking the id of the repository check under way
 * @param lookedNanos when the last check began
 * @param led whether the server was primary then
 * @param seen the result of the last check
 */
@Withers
record Archive(
        Optional<Ordered> job,
        Optional<Long> looking,
        long lookedNanos,
        boolean led,
        Optional<ArchiveReport> seen,
        IntegrityReport integrity)
        implements ArchiveBuilder.With {

    sealed interface Job {
        record Backup(BackupType type, boolean takesOver) implements Job {}

        record Restore(Restoration restoration) implements Job {}

        /** Its name in reports. */
        default String word() {
            return switch (this) {
                case Backup _ -> "backup";
                case Restore _ -> "restore";
            };
        }
    }

    /** @param id of the action, once it has begun */
    record Ordered(OperationId operation, Job job, Optional<Long> id, Optional<Progress> progress) {

        Ordered begun(long action) {
            return new Ordered(operation, job, Optional.of(action), progress);
        }

        Ordered progressed(Progress further) {
            return new Ordered(operation, job, id, Optional.of(further));
        }

        boolean isAt(long action) {
            return id.filter(own -> own == action).isPresent();
        }
    }

    static Archive unseen(long now) {
        return new Archive(Optional.empty(), Optional.empty(), now, false, Optional.empty(), IntegrityReport.NONE);
    }

    Archive ordered(Ordered next) {
        return withJob(Optional.of(next));
    }

    /** The job has ended, so a primary checks the repository again at once. */
    Archive over() {
        return with().job(Optional.empty()).led(false).build();
    }

    Archive looking(long id, boolean leads, long now) {
        return with().looking(Optional.of(id)).lookedNanos(now).led(leads).build();
    }

    Archive seen(ArchiveReport report) {
        return with().looking(Optional.empty()).seen(Optional.of(report)).build();
    }

    /** Backups have been turned off. */
    Archive forgotten() {
        return seen.isEmpty() ? this : with().led(false).seen(Optional.empty()).build();
    }
}
