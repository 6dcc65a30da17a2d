package io.matriarch.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.ArchiveReport.Backup;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSchedule.Entry;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupTimesTest {

    private static final Instant MIDNIGHT = Instant.parse("2026-03-02T00:00:00Z");
    private static final Instant LONG_AGO = MIDNIGHT.minus(Duration.ofDays(3));
    private static final ArchiveReport EMPTY = new ArchiveReport(List.of(), Optional.empty(), Optional.empty());

    private static final BackupSpec NIGHTLY = BackupSpec.LOCAL.withSchedule(Optional.of(new BackupSchedule(
            List.of(new Entry("0 1 * * *", BackupType.INCR), new Entry("0 1 * * 1", BackupType.FULL)))));

    @Test
    void takesTheMostCompleteOfThoseThatAreDueOnce() {
        var one = MIDNIGHT.plus(Duration.ofHours(1));
        assertThat(due(NIGHTLY, archive(), MIDNIGHT, one.minusMillis(1))).isEmpty();
        assertThat(due(NIGHTLY, archive(), MIDNIGHT, one)).as("a Monday").contains(BackupType.FULL);
        assertThat(due(NIGHTLY, archive(), one, one.plusSeconds(1))).isEmpty();
        var tuesday = one.plus(Duration.ofDays(1));
        assertThat(due(NIGHTLY, archive(), one, tuesday.plusSeconds(300))).contains(BackupType.INCR);
    }

    @Test
    void whoLeadsWithAnEmptyRepositoryIsBackedUpSoonAndAfterwardsOnceAnHour() {
        var soon = LONG_AGO.plusSeconds(30);
        var never = Instant.MIN;
        assertThat(first(EMPTY, never, soon.minusMillis(1))).isEmpty();
        assertThat(first(EMPTY, never, soon)).contains(BackupType.FULL);
        assertThat(first(EMPTY, never, soon.plusSeconds(90)))
                .as("its agent has only just said so")
                .contains(BackupType.FULL);
        assertThat(first(EMPTY, soon, soon.plusSeconds(3599))).isEmpty();
        assertThat(first(EMPTY, soon, soon.plusSeconds(3600))).contains(BackupType.FULL);
        assertThat(first(EMPTY, LONG_AGO.minusSeconds(60), soon))
                .as("another led then")
                .contains(BackupType.FULL);
        assertThat(first(archive(), never, soon)).isEmpty();
        assertThat(BackupTimes.due(
                        BackupSpec.LOCAL.withFirst(Optional.of(false)),
                        LONG_AGO,
                        LONG_AGO,
                        Optional.of(EMPTY),
                        soon,
                        never,
                        soon))
                .as("somebody wants to take the first one himself")
                .isEmpty();
    }

    @Test
    void whoLeadsAgainIsBackedUpUnlessAllShareOneRepository() {
        var ledSince = LONG_AGO.plus(Duration.ofDays(1));
        var soon = ledSince.plusSeconds(30);
        assertThat(BackupTimes.due(BackupSpec.LOCAL, ledSince, ledSince, Optional.of(archive()), soon, LONG_AGO, soon))
                .contains(BackupType.INCR);
        var bucket = new S3Spec("s3", Optional.empty(), "eu", "pgsql", true, "me", 1, Optional.empty(), true);
        assertThat(BackupTimes.due(
                        BackupSpec.LOCAL.withS3(Optional.of(bucket)),
                        ledSince,
                        ledSince,
                        Optional.of(archive()),
                        soon,
                        LONG_AGO,
                        soon))
                .isEmpty();
        var gap = new ArchiveReport(archive().backups(), Optional.empty(), Optional.empty())
                .withGoesOnFrom(Optional.of("000000020000000000000009"));
        assertThat(BackupTimes.due(
                        BackupSpec.LOCAL.withS3(Optional.of(bucket)),
                        ledSince,
                        ledSince,
                        Optional.of(gap),
                        soon,
                        LONG_AGO,
                        soon))
                .as("WAL is missing in it")
                .contains(BackupType.INCR);
    }

    private static Optional<BackupType> first(ArchiveReport archive, Instant ordered, Instant now) {
        return BackupTimes.due(BackupSpec.LOCAL, LONG_AGO, LONG_AGO, Optional.of(archive), now, ordered, now);
    }

    private static Optional<BackupType> due(BackupSpec declared, ArchiveReport archive, Instant last, Instant now) {
        return BackupTimes.due(declared, LONG_AGO, LONG_AGO, Optional.of(archive), last, last, now);
    }

    private static ArchiveReport archive() {
        var backup = new Backup("20260301-010000F", BackupType.FULL, LONG_AGO, LONG_AGO, 1, 1, Lsn.ZERO, Lsn.ZERO);
        return new ArchiveReport(List.of(backup), Optional.empty(), Optional.empty());
    }
}
