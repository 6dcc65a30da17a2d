package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Gaps in the archive and damaged pages, on a real server. */
final class IntegrityIT {

    @Test
    void walThatTheRepositoryLosesIsArchivedAgainOrElseAsksForABackup() throws IOException {
        try (var cluster = new JobFixture()) {
            LocalServers.assertDone(cluster.backUp(BackupType.FULL));
            var segment = cluster.archiveSegment();
            cluster.archiveSegment();
            var file = cluster.stored(segment + "-");
            Files.delete(file);
            cluster.look();
            cluster.archiveSegment();
            assertThat(file).exists();
            await(
                    cluster,
                    health -> health.gaps().isEmpty() && health.backupNeeded().isEmpty());

            Files.delete(file);
            Files.delete(cluster.primary.home().data().resolve("pg_wal").resolve(segment));
            await(
                    cluster,
                    health -> health.gaps().equals(List.of(new ArchiveHealth.Gap("repo1", segment, true)))
                            && health.backupNeeded().isPresent());

            LocalServers.assertDone(cluster.backUp(BackupType.INCR));
            await(
                    cluster,
                    health -> health.gaps().equals(List.of(new ArchiveHealth.Gap("repo1", segment, false)))
                            && health.backupNeeded().isEmpty());

            var location = cluster.primary.home().directory().resolve("later");
            new ServerFiles(LocalServers.account()).directory(location);
            cluster.primary.execute(
                    "CREATE TABLESPACE later LOCATION '%s'".formatted(location),
                    "CREATE UNLOGGED TABLE hot TABLESPACE later AS SELECT 1",
                    "CHECKPOINT");
            assertThat(cluster.drill(true).problem())
                    .contains("a tablespace was created after backup "
                            + cluster.look().backups().getLast().label());
            assertThat(cluster.primary.home().data().resolve(cluster.fileOf("hot")))
                    .hasSize(8192);

            new ServerFiles(LocalServers.account())
                    .deleteTree(cluster.primary.home().directory().resolve("backup"));
            await(
                    cluster,
                    health -> health.gaps().stream().anyMatch(ArchiveHealth.Gap::open)
                            && health.backupNeeded().isPresent());
        }
    }

    @Test
    void aDamagedPageFailsTheBackupWhichExpiresNothingUntilACheckFindsTheServerSound() throws IOException {
        try (var cluster = new JobFixture()) {
            LocalServers.assertDone(cluster.backUp(BackupType.FULL));
            LocalServers.assertDone(cluster.backUp(BackupType.FULL));
            var sound = cluster.look().backups();
            JobFixture.flipByte(cluster.primary.home().data().resolve(cluster.fileOf("ledger")));

            assertThat(cluster.backUp(BackupType.FULL)).asString().contains("has pages with checksum errors");
            assertThat(cluster.look().backups()).isEqualTo(sound);
            await(
                    cluster,
                    health -> health.damagedBackups().size() == 1
                            && cluster.report.pageDamage().isPresent());
            assertThat(cluster.run(new SideJob.Check()).problem())
                    .as("although shared buffers have the sound page")
                    .contains(cluster.fileOf("ledger"));

            cluster.primary.execute("DROP TABLE ledger", "CHECKPOINT");
            assertThat(cluster.run(new SideJob.Check()).problem()).isEmpty();
            cluster.work.order(new JobOrders(List.of(), List.of(), List.of(), true, List.of()));
            LocalServers.assertDone(cluster.backUp(BackupType.INCR));
            await(
                    cluster,
                    health -> health.damagedBackups().isEmpty()
                            && cluster.report.pageDamage().isEmpty());
            assertThat(cluster.look().backups()).as("while a copy is restored").containsAll(sound);
            cluster.work.order(JobOrders.NONE);
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(cluster.look().backups())
                            .doesNotContain(sound.getFirst())
                            .contains(sound.getLast()));
        }
    }

    @Test
    void aCheckNamesTheIndexesThatItSkips() {
        try (var cluster = new JobFixture()) {
            assertThat(cluster.run(new SideJob.Check()).unchecked()).isEmpty();
            cluster.primary.execute(
                    "CREATE INDEX ranges ON ledger USING brin (id)",
                    "CREATE INDEX words ON ledger USING gin ((ARRAY[note]))",
                    "UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'ledger_id'::regclass",
                    "CREATE DATABASE closed TEMPLATE template0 ALLOW_CONNECTIONS false");

            var result = cluster.run(new SideJob.Check());

            assertThat(result.problem()).isEmpty();
            assertThat(result.unchecked().orElseThrow().first())
                    .map(name -> name.replace("\"", ""))
                    .containsExactly(
                            "all of database closed",
                            "postgres.public.words",
                            "postgres.public.ledger_id",
                            "postgres.public.ranges");
        }
    }

    private static void await(JobFixture cluster, Predicate<ArchiveHealth> expected) {
        cluster.look();
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(cluster.report.archive().filter(expected))
                        .as("%s", cluster.report)
                        .isPresent());
    }
}
