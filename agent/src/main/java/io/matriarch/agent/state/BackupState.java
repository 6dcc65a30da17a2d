package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * The state of backups, restores and the WAL archive.
 *
 * @param job the requested backup or restore that has not ended
 * @param checking the id of the repository check under way
 * @param checkedNanos when the last check began
 * @param wasPrimary whether the server was primary then
 * @param seen the result of the last check
 */
@Withers
public record BackupState(
        Optional<Ordered> job,
        Optional<Long> checking,
        long checkedNanos,
        boolean wasPrimary,
        Optional<ArchiveReport> seen,
        IntegrityReport integrity)
        implements BackupStateBuilder.With {

    public sealed interface Job {
        record Backup(BackupType type, boolean takesOver) implements Job {}

        record Restore(RestoreSpec restoration) implements Job {}

        /** Its name in reports. */
        default String word() {
            return switch (this) {
                case Backup _ -> "backup";
                case Restore _ -> "restore";
            };
        }
    }

    /** @param id of the action, once it has begun */
    public record Ordered(OperationId operation, Job job, Optional<Long> id, Optional<Progress> progress) {

        public Ordered begun(long action) {
            return new Ordered(operation, job, Optional.of(action), progress);
        }

        public Ordered progressed(Progress further) {
            return new Ordered(operation, job, id, Optional.of(further));
        }

        public boolean isAt(long action) {
            return id.filter(own -> own == action).isPresent();
        }
    }

    public static BackupState unchecked(long now) {
        return new BackupState(Optional.empty(), Optional.empty(), now, false, Optional.empty(), IntegrityReport.NONE);
    }

    public BackupState ordered(Ordered next) {
        return withJob(Optional.of(next));
    }

    /** The job has ended, so a primary checks the repository again at once. */
    public BackupState jobEnded() {
        return with().job(Optional.empty()).wasPrimary(false).build();
    }

    public BackupState checking(long id, boolean leads, long now) {
        return with().checking(Optional.of(id))
                .checkedNanos(now)
                .wasPrimary(leads)
                .build();
    }

    public BackupState seen(ArchiveReport report) {
        return with().checking(Optional.empty()).seen(Optional.of(report)).build();
    }

    /** Backups have been turned off. */
    public BackupState forgotten() {
        return seen.isEmpty()
                ? this
                : with().wasPrimary(false).seen(Optional.empty()).build();
    }
}
