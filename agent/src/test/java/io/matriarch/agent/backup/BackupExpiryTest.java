package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.SystemArchive.StoredBackup;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupExpiryTest {

    private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");
    private static final BackupSpec TWO_WEEKS = new BackupSpec(Optional.empty(), 14, true);

    /** A week apart. Only the second is damaged. */
    private static final List<StoredBackup> WEEKLY = List.of(full(0, false), full(1, true), full(2, false));

    private static StoredBackup full(int week, boolean damaged) {
        var at = FIRST.plus(Duration.ofDays(7L * week));
        var backup = new ArchiveReport.Backup(week + "F", BackupType.FULL, at, at, 1, 1, Lsn.ZERO, Lsn.ZERO);
        return new StoredBackup(backup, new Timeline(1), damaged, Optional.empty(), Optional.empty());
    }

    private static Stanza stanza() {
        var archive = new Stanza.Archive("15-1", new SystemIdentifier("7"), Optional.empty(), WEEKLY, 15, 16L << 20);
        return new Stanza(List.of(archive), Optional.empty(), Optional.empty(), 0, 1);
    }

    @ParameterizedTest
    @CsvSource({"P20D, 1", "P20DT23H59M, 0", "P22D, 0", "P29D, 1"})
    void anExpiryByTimeWaitsWhileTheOldestBackupThatStaysIsDamaged(Duration age, int runs, @TempDir Path directory) {
        var expired = new ArrayList<BackrestRepository>();
        var expiry = new BackupExpiry(
                () -> 0L, InstantSource.fixed(FIRST.plus(age)), new ReentrantLock(), (where, _) -> expired.add(where));
        var repository = new BackrestRepository(
                "repo1",
                directory.resolve("pgbackrest.conf"),
                new ClusterName("pg-test"),
                new ProgramRunner(OsAccount.ofThisProcess(), directory));

        expiry.after(() -> {
            expiry.allow(repository, stanza(), TWO_WEEKS, () -> true);
            return new Outcome.Done();
        });

        assertThat(expired).hasSize(runs);
    }

    @Test
    void theReportListsDamagedBackupsApart() {
        var report = stanza().report(Optional.empty());

        assertThat(report.backups()).extracting(ArchiveReport.Backup::label).containsExactly("0F", "2F");
        assertThat(report.unsound()).contains(List.of(WEEKLY.get(1).backup()));
    }
}
