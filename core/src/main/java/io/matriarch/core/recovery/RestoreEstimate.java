package io.matriarch.core.recovery;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.job.JobResult;
import java.time.Duration;
import java.util.Optional;

/**
 * How long copy and replay are expected to take.
 *
 * @param basis for people
 */
public record RestoreEstimate(Duration time, String basis) {

    private static final long ASSUMED_WAL_BYTES_PER_SECOND = 50L << 20;

    /** With less, a drill has measured mostly the start of PostgreSQL. */
    private static final long LEAST_MEASURED_WAL_BYTES = 16L << 20;

    public static RestoreEstimate of(RestorePlan plan, long walBytes, Optional<JobResult.Restored> drill) {
        var bytes = plan.backup().bytes();
        if (drill.isPresent()) {
            var measured = drill.get();
            return new RestoreEstimate(
                    scaled(measured.copying(), bytes, measured.bytes())
                            .plus(scaled(
                                    measured.replaying(),
                                    walBytes,
                                    Math.max(LEAST_MEASURED_WAL_BYTES, measured.walBytes()))),
                    "the last passed drill");
        }
        var full = plan.archive().backups().reversed().stream()
                .map(SystemArchive.StoredBackup::backup)
                .filter(backup -> backup.type() == BackupType.FULL)
                .findFirst()
                .orElse(plan.backup());
        return new RestoreEstimate(
                scaled(Duration.between(full.startedAt(), full.endedAt()), bytes, full.bytes())
                        .plus(scaled(Duration.ofSeconds(1), walBytes, ASSUMED_WAL_BYTES_PER_SECOND)),
                "the duration of the last full backup and an assumed replay of %s/s; `matriarch drill` measures both"
                        .formatted(Amounts.bytes(ASSUMED_WAL_BYTES_PER_SECOND)));
    }

    private static Duration scaled(Duration time, long bytes, long ofBytes) {
        return Duration.ofSeconds((long) Math.ceil(time.toMillis() / 1000.0 * bytes / Math.max(1, ofBytes)));
    }
}
