package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.postgres.JobFixture;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.job.RestoreQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a repository collects over the years, with a real pgBackRest. */
class OldRepositorySystemIT {

    private final JobFixture cluster = new JobFixture();
    private final LocalServers.Animal primary = cluster.primary;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aNewTablespaceFailsTheDryRunUntilTheBackupThatItAsksFor() throws IOException {
        LocalServers.assertDone(cluster.backUp(BackupType.FULL));
        var location = primary.home().directory().resolve("space");
        new ServerFiles(LocalServers.account()).directory(location);
        primary.execute("CREATE TABLESPACE later LOCATION '%s'".formatted(location), "SELECT pg_sleep(1)");

        assertThat(check().laterTablespace()).contains(true);
        cluster.look();
        Eventually.asserting(LocalServers.LIMIT.multipliedBy(3), () -> {
            cluster.look();
            assertThat(cluster.report
                            .archive()
                            .flatMap(ArchiveHealth::backupNeeded)
                            .orElse(""))
                    .contains("a tablespace was created");
        });
        LocalServers.assertDone(cluster.backUp(BackupType.INCR));
        assertThat(check().obstacle()).isEmpty();
    }

    @Test
    void aBackupFollowsOneFromAHostFurtherEast() {
        cluster.look();
        byHand("TZ=UTC-9", "--type=full", "backup");

        LocalServers.assertDone(cluster.backUp(BackupType.INCR));
        LocalServers.assertDone(cluster.backUp(BackupType.FULL));
    }

    @Test
    void aBackupWithoutConfigurationFilesPassesADrill() {
        cluster.look();
        byHand(
                "TZ=UTC",
                "--exclude=postgresql.conf",
                "--exclude=pg_hba.conf",
                "--exclude=pg_ident.conf",
                "--type=full",
                "backup");

        assertThat(cluster.drill(false).problem()).isEmpty();
    }

    private BackupCatalog check() {
        var query = new RestoreQuery(RestoreSpec.to(new RecoveryTarget.EndOfWal()), Optional.empty(), true);
        return cluster.work.catalog(primary.settings(), true, Optional.of(query));
    }

    private void byHand(String zone, String... words) {
        var command = new ArrayList<>(List.of("env", zone));
        command.addAll(new BackrestFiles(primary.home())
                .command(primary.settings().instance().cluster(), words));
        assertThat(new ProgramRunner(LocalServers.account(), primary.home().directory())
                        .run(command, LocalServers.LIMIT))
                .isInstanceOfSatisfying(
                        ProgramRunner.Result.Exited.class,
                        exited -> assertThat(exited.code()).as("%s", exited).isZero());
    }

    @Test
    void aGapIsReportedWhileOnlyAPartOfItIsArchivedAgain() throws IOException {
        LocalServers.assertDone(cluster.backUp(BackupType.FULL));
        cluster.look();
        var kept = cluster.archiveSegment();
        var gone = cluster.archiveSegment();
        cluster.archiveSegment();
        Files.delete(cluster.stored(kept + "-"));
        Files.delete(cluster.stored(gone + "-"));
        Files.delete(primary.home().data().resolve("pg_wal").resolve(gone));

        cluster.look();

        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(cluster.report.archive().map(ArchiveHealth::gaps))
                        .contains(List.of(new ArchiveHealth.Gap("repo1", kept, true))));
    }
}
