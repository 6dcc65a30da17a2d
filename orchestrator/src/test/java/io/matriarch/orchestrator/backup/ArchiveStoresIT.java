package io.matriarch.orchestrator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.core.testing.Eventually;
import io.matriarch.orchestrator.postgres.BackedUpServers;
import io.matriarch.orchestrator.postgres.StoreServers;
import io.matriarch.protocol.backup.BackupType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** archive-push.sh with a real server and a real pgBackRest. */
final class ArchiveStoresIT {
    private final StoreServers stores = new StoreServers();

    ArchiveStoresIT() throws IOException {}

    @AfterEach
    void stopStores() throws IOException {
        stores.close();
    }

    @Test
    void aQuietCommitIsArchivedWithoutASwitch() throws Exception {
        try (var cluster =
                BackedUpServers.of(stores, "pg_archive_timeout: 5s", "pgbackrest_options: { archive_async: false }")) {
            assertThat(cluster.primary().query("SHOW archive_timeout")).isEqualTo("4s");
            cluster.awaitArchived(
                    1,
                    cluster.primary()
                            .query("INSERT INTO t VALUES (1) RETURNING pg_walfile_name(pg_current_wal_insert_lsn())"));
        }
    }

    @Test
    void aBacklogIsPushedAsynchronouslyDespiteStaleMarksAndPlaceholders() throws Exception {
        try (var cluster = BackedUpServers.of(stores, "pgbackrest_enabled: true")) {
            var home = cluster.primary().home();
            cluster.commitAndSwitch();
            cluster.awaitNoBacklog();
            signalArchiver(cluster, "STOP");
            String[] segments = {cluster.commitAndSwitch(), cluster.commitAndSwitch(), cluster.commitAndSwitch()};
            var spool = cluster.files().directory().resolve("spool/1/archive/pg-herd/out");
            stores.sh("cd %s && touch -d yesterday %s.ok %s.ok".formatted(spool, segments[0], segments[2]));
            var archive = Path.of(stores.sh("echo %s/backup/archive/pg-herd/*-1".formatted(home.directory())));
            stores.sh("echo real >%s/00000002.history".formatted(archive));
            stores.sh(
                    "cd %s/pg_wal && for n in 2 3; do touch 0000000$n.history archive_status/0000000$n.history.ready; done"
                            .formatted(home.data()));
            signalArchiver(cluster, "CONT");

            cluster.awaitArchived(1, segments);
            cluster.awaitNoBacklog();
            assertThat(home.logs().resolve("pg-herd-archive-push-async.log")).exists();
            assertThat(archive.resolve("00000002.history")).hasContent("real");
            assertThat(archive.resolve("00000003.history")).isEmptyFile();
            assertThat(spool).isDirectoryNotContaining("glob:**.ok");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoreThatHangsKeepsNothingFromTheOtherAndCatchesUp(int hanging) throws Exception {
        var other = 3 - hanging;
        var repositories = "pgbackrest_repo: { r%d: { bundle: y, %s }, r%d: { bundle: y } }"
                .formatted(hanging, stores.minio(), other);
        try (var cluster =
                BackedUpServers.of(stores, repositories, "pgbackrest_method: r1", "pgbackrest_second_method: r2")) {
            LocalServers.assertDone(cluster.backup(BackupType.FULL));
            stores.signal("STOP");
            String[] segments = {cluster.commitAndSwitch(), cluster.commitAndSwitch(), cluster.commitAndSwitch()};
            cluster.awaitArchived(other, segments);
            assertThat(cluster.backup(BackupType.INCR))
                    .isInstanceOf(PostgresServer.Outcome.Failed.class)
                    .asString()
                    .contains("repository %d: completed".formatted(other));

            stores.signal("CONT");
            cluster.awaitArchived(hanging, segments);
            cluster.awaitNoBacklog();
            assertThat(cluster.backups(other)).hasSize(2);
            assertThat(cluster.backups(hanging)).hasSize(1);
        }
    }

    @Test
    void aFullQueueDropsWalOnlyForTheRepositoryThatFails() throws Exception {
        var repositories = "pgbackrest_repo: { nfs: { path: %s/nfs } }".formatted(stores.directory);
        try (var cluster = BackedUpServers.of(
                stores,
                repositories,
                "pgbackrest_second_method: nfs",
                "pgbackrest_options: { archive_push_queue_max: 64MiB }")) {
            stores.sh("chmod 0 nfs");
            for (var i = 0; i < 6; i++) {
                cluster.awaitArchived(1, cluster.commitAndSwitch());
            }
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(cluster.primary().log()).contains("dropped WAL file"));
            stores.sh("chmod 700 nfs");
            cluster.awaitArchived(2, cluster.commitAndSwitch());
        }
    }

    @Test
    void withoutADeclaredLimitWalIsDroppedOnlyWhenItsDiskRunsLow() throws Exception {
        try (var cluster = BackedUpServers.of(stores, "pgbackrest_enabled: true")) {
            var home = cluster.primary().home().directory();
            stores.sh("chmod 0 %s/backup && echo 1 16777216 >%1$s/pgbackrest/queue-limit".formatted(home));
            for (var i = 0; i < 4; i++) {
                cluster.commitAndSwitch();
            }
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(cluster.primary().query("SELECT failed_count > 5 FROM pg_stat_archiver"))
                            .isEqualTo("t"));
            assertThat(cluster.primary().log()).doesNotContain("dropped WAL file");

            stores.sh("echo %d 16777216 >%s/pgbackrest/queue-limit".formatted(1L << 60, home));
            Eventually.asserting(LocalServers.LIMIT, () -> {
                cluster.commitAndSwitch();
                assertThat(cluster.primary().log()).contains("dropped WAL file");
            });
        }
    }

    @Test
    void aFileThatAlwaysFailsDoesNotLiftTheLimitOfTheQueue() throws Exception {
        try (var cluster = BackedUpServers.of(stores, "pgbackrest_options: { archive_push_queue_max: 96MiB }")) {
            cluster.commitAndSwitch();
            cluster.awaitNoBacklog();
            cluster.primary().execute("INSERT INTO t VALUES (1)");
            var next = cluster.primary().query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
            stores.sh("cd %s/backup/archive/pg-herd/*-1/0*0 && echo other >%s-%s.lz4"
                    .formatted(cluster.primary().home().directory(), next, "0".repeat(40)));
            for (var i = 0; i < 5; i++) {
                cluster.awaitArchived(1, cluster.commitAndSwitch());
            }
            cluster.commitAndSwitch();
            cluster.commitAndSwitch();
            Eventually.asserting(
                    LocalServers.LIMIT.multipliedBy(3),
                    () -> assertThat(cluster.primary().log()).contains("dropped WAL file '" + next));
        }
    }

    @Test
    void aSmallFileAtTheHeadOfTheQueueDoesNotLiftItsLimit() throws Exception {
        try (var cluster = BackedUpServers.of(stores, "pgbackrest_options: { archive_push_queue_max: 64MiB }")) {
            var home = cluster.primary().home();
            signalArchiver(cluster, "STOP");
            stores.sh("chmod 0 %s/backup && cd %s/pg_wal && echo label >%3$s && touch archive_status/%3$s.ready"
                    .formatted(home.directory(), home.data(), "000000010000000000000000.00000028.backup"));
            var first = cluster.commitAndSwitch();
            for (var i = 0; i < 17; i++) {
                cluster.commitAndSwitch();
            }
            signalArchiver(cluster, "CONT");

            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(cluster.primary().log()).contains("dropped WAL file '" + first));
        }
    }

    @Test
    void aDirectPushEndsTheAsynchronousOneThatHasTimedOut() throws Exception {
        try (var cluster = BackedUpServers.of(
                stores,
                "pgbackrest_repo: { local: { %s } }".formatted(stores.minio()),
                "pgbackrest_options: { archive_timeout: 3 }")) {
            cluster.awaitNoBacklog();
            signalArchiver(cluster, "STOP");
            stores.signal("STOP");
            String[] segments = {cluster.commitAndSwitch(), cluster.commitAndSwitch()};
            signalArchiver(cluster, "CONT");

            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(pushers(cluster)).anyMatch(title -> title.contains(":async")));
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(pushers(cluster)).anyMatch(title -> title.contains("--no-archive-async")));
            assertThat(pushers(cluster)).noneMatch(title -> title.contains("archive-push:"));
            stores.signal("CONT");
            cluster.awaitArchived(1, segments);
        }
    }

    @Test
    void aFullDiskSuspendsOnlyTheRepositoryOnIt() throws Exception {
        try (var cluster = BackedUpServers.of(
                stores, "pgbackrest_repo: { s3: { %s } }".formatted(stores.minio()), "pgbackrest_second_method: s3")) {
            Files.createFile(cluster.files().full());
            var segment = cluster.commitAndSwitch();
            cluster.awaitArchived(2, segment);
            cluster.awaitNoBacklog();
            assertThat(cluster.backrest(1, "--recurse", "repo-ls")).doesNotContain(segment);
        }
    }

    @Test
    void theAsynchronousProcessEndsOnceTheServerIsSeenToHaveEnded() throws Exception {
        try (var cluster = BackedUpServers.of(stores, "pgbackrest_repo: { local: { %s } }".formatted(stores.minio()))) {
            stores.signal("STOP");
            signalArchiver(cluster, "STOP");
            cluster.commitAndSwitch();
            cluster.commitAndSwitch();
            signalArchiver(cluster, "CONT");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(stores.sh("cat %s/lock/1/*.lock"
                                    .formatted(cluster.files().directory())))
                            .isNotEmpty());
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(pushers(cluster)).anyMatch(title -> title.contains(":async")));
            LocalServers.assertDone(cluster.primary().server().kill());
            assertThat(pushers(cluster)).isNotEmpty();

            cluster.primary().server().observe(LocalServers.LOOK);
            Eventually.asserting(
                    LocalServers.LOOK, () -> assertThat(pushers(cluster)).isEmpty());
        }
    }

    private static List<String> pushers(BackedUpServers cluster) {
        return ProcessHandle.allProcesses()
                .map(process -> ServerProcesses.title(process.pid()))
                .filter(title -> title.contains(cluster.files().directory().toString()))
                .toList();
    }

    private void signalArchiver(BackedUpServers cluster, String signal) {
        stores.sh("kill -s %s %s"
                .formatted(
                        signal,
                        cluster.primary().query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'")));
    }
}
