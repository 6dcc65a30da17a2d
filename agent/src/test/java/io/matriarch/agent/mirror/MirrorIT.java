package io.matriarch.agent.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mirror of two real servers, whose rounds the test starts. */
final class MirrorIT {

    private static final BackupOptions MIRRORED = BackupOptions.NONE.withRepository(Map.of("mirror", "y"));
    private static final BackupSpec ENCRYPTED = new BackupSpec(
            Optional.empty(),
            1,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(1),
            Optional.empty(),
            Optional.of(MIRRORED));

    private record Member(LocalServers.Animal animal, Backrest backups) {

        static Member of(LocalServers herd, int seq) {
            return new Member(
                    herd.member(seq), new Backrest(herd.member(seq).home(), LocalServers.account(), Ticker.system()));
        }

        ArchiveReport look() {
            return backups.inspect(
                    animal.settings(),
                    animal.query("SELECT pg_is_in_recovery()").equals("f"));
        }

        /** Returns after a round of its mirror. */
        List<String> repositories() {
            look();
            return backups
                    .integrity()
                    .orElseThrow()
                    .catalog(animal.settings(), false, Optional.empty())
                    .repositories()
                    .stream()
                    .map(repository -> repository.name().replaceFirst("-.*", "") + " "
                            + repository.archives().stream()
                                    .mapToInt(archive -> archive.backups().size())
                                    .sum())
                    .toList();
        }

        void backUp() {
            LocalServers.assertDone(backups.take(animal.settings(), BackupType.FULL, _ -> {}));
        }

        void promote() {
            LocalServers.assertDone(animal.server().promote(LocalServers.LIMIT));
        }
    }

    private static LocalServers herd(BackupSpec backups) {
        var settings = ClusterSettings.defaults()
                .withParameters(new TreeMap<>(Map.of("wal_keep_size", "0")))
                .withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(backups)));
        var herd = LocalServers.of(
                2,
                "",
                settings,
                new TreeMap<>(),
                new BackupSecrets(Optional.empty(), backups.cipherRevision().map(_ -> new Secret("key"))));
        herd.bootstrap(1);
        herd.join(2, 1);
        return herd;
    }

    @Test
    void aSuccessorArchivesTheWalThatItsMirrorLacks() {
        try (var herd = herd(ENCRYPTED)) {
            var first = Member.of(herd, 1);
            var second = Member.of(herd, 2);
            first.backUp();
            first.repositories();
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(second.repositories()).containsExactly("repo1 1"));

            first.animal.execute("CREATE TABLE t ()", "SELECT pg_create_restore_point('unmirrored')");
            for (var i = 0; i < 4; i++) {
                first.animal.execute("INSERT INTO t DEFAULT VALUES", "SELECT pg_switch_wal()", "CHECKPOINT");
                var position = first.animal.query("SELECT pg_current_wal_flush_lsn()");
                Eventually.asserting(
                        LocalServers.LIMIT,
                        () -> assertThat(second.animal.query(
                                        "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position)))
                                .isEqualTo("t"));
                second.animal.execute("CHECKPOINT");
            }
            LocalServers.assertDone(first.animal.server().kill());
            second.promote();
            second.look();

            LocalServers.assertDone(second.backups.restore(
                    second.animal.settings(),
                    new OperationId("op"),
                    RestoreSpec.to(new RecoveryTarget.RestorePoint("unmirrored")),
                    _ -> {}));
        }
    }

    @Test
    void aRepositoryWithAnotherKeyIsPutAsideUntilANewerBackupExpires() {
        try (var herd = herd(ENCRYPTED)) {
            var first = Member.of(herd, 1);
            var second = Member.of(herd, 2);
            first.backUp();
            LocalServers.assertDone(first.animal.server().stop(LocalServers.LIMIT));
            second.promote();
            LocalServers.assertDone(second.animal.server().converge());
            LocalServers.assertDone(first.animal.server().startStandby(second.animal.asUpstream()));
            herd.awaitStreaming(1, 2);
            second.backUp();
            second.repositories();
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(first.repositories()).containsExactly("repo1 1", "former 1"));
            assertThat(second.repositories()).containsExactly("repo1 1");

            second.backUp();
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(first.repositories()).containsExactly("repo1 1"));
            assertThat(first.look().backups()).isEqualTo(second.look().backups());
        }
    }

    @Test
    void aSharedDirectoryIsLeftAloneAndOnlyItsStanzaIsServed(@TempDir Path directory) throws Exception {
        LocalServers.account().own(directory);
        try (var herd = herd(new BackupSpec(Optional.of(directory.toString()), 2, false).with(MIRRORED))) {
            var first = Member.of(herd, 1);
            var second = Member.of(herd, 2);
            first.backUp();
            first.repositories();
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(second.look().mirror().map(ArchiveReport.Mirror::state))
                            .contains(ArchiveReport.Mirror.State.SHARED));
            assertThat(second.animal.query("SELECT count(*) FROM pg_replication_slots WHERE temporary"))
                    .isEqualTo("0");

            var read = "SELECT matriarch.repository_read('%s', '%%s', 0, 9) IS NOT NULL"
                    .formatted(first.animal.settings().instance());
            try (var connection = first.animal.superuser()) {
                assertThat(Sql.values(connection, read.formatted("archive/archive.info")))
                        .as("another role")
                        .doesNotContain("t");
                Sql.values(connection, "SET SESSION AUTHORIZATION replicator");
                assertThat(Sql.values(connection, read.formatted("archive/archive.info")))
                        .containsExactly("t");
                for (var path :
                        List.of("archive/../../../../etc/passwd", "/etc/passwd", "../../etc/passwd", "archive/..")) {
                    assertThat(Sql.values(connection, read.formatted(path)))
                            .as(path)
                            .doesNotContain("t");
                }
            }
        }
    }
}
