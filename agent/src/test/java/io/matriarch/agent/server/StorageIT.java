package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.DataLocation;
import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Data, WAL and tablespaces on volumes of their own. Mounting them needs root. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class StorageIT {

    private final Path root;
    private final List<Path> mounts = new ArrayList<>();
    private final ServerFiles files = new ServerFiles(LocalServers.account());

    StorageIT(@TempDir Path root) throws IOException {
        this.root = Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        LocalServers.account().own(root);
    }

    @AfterEach
    void unmount() throws Exception {
        for (var mount : mounts) {
            new ProcessBuilder("umount", "-l", mount.toString()).start().waitFor();
        }
    }

    private Path volume(String name) throws Exception {
        return mount(name, "-ttmpfs", "-omode=700", "volume");
    }

    private Path mount(String name, String type, String option, String source) throws Exception {
        var mount = Files.createDirectory(root.resolve(name));
        assertThat(new ProcessBuilder("mount", type, option, source, mount.toString())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        mounts.add(mount);
        LocalServers.account().own(mount);
        return mount;
    }

    private LocalServers withBackups(int size) throws IOException {
        files.directory(root.resolve("repository"));
        var backups = new BackupSpec(Optional.of(root.resolve("repository").toString()), 2, false);
        return LocalServers.of(
                size,
                "",
                ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(backups))),
                new TreeMap<>());
    }

    @Test
    void aCloneAfterARollbackHasEveryCommitBeforeItStreams() throws Exception {
        try (var herd = withBackups(3)) {
            var one = herd.member(1);
            var two = herd.declare(2, Map.of("pg_clone_from", "backup"));
            herd.bootstrap(1);
            LocalServers.assertDone(new Backrest(one.home(), LocalServers.account(), Ticker.system())
                    .take(one.settings(), BackupType.FULL, _ -> {}));
            one.execute("CREATE TABLE t AS SELECT 1 AS i");
            Files.createDirectory(Path.of(two.home().data() + ".upgrade-rolled-back-op-1"));

            // The preferred source has no data at all.
            LocalServers.assertDone(two.server().cloneFrom(herd.member(3).asUpstream(), one.asUpstream(), _ -> {}));
            LocalServers.assertDone(one.server().kill());

            assertThat(two.home().data().resolve("backup_label")).content().doesNotContain("pgBackRest");
            LocalServers.assertDone(two.server().startStandby(one.asUpstream()));
            LocalServers.awaitState(two, PostgresReport.ServerState.RUNNING);
            assertThat(two.query("SELECT i FROM t")).isEqualTo("1");
        }
    }

    @Test
    void dataAndWalOnMountPointsSurviveCloneRewindAndABuildFromABackup() throws Exception {
        try (var herd = withBackups(2)) {
            var one = herd.declare(
                    1,
                    Map.of(
                            "pg_data",
                            volume("data1").toString(),
                            "pg_wal_dir",
                            volume("wal1").toString()));
            var two = herd.declare(
                    2,
                    Map.of(
                            "pg_data",
                            root.resolve("data2").toString(),
                            "pg_wal_dir",
                            volume("wal2").toString(),
                            "pg_clone_from",
                            "backup"));
            herd.bootstrap(1);
            assertThat(one.query("SHOW data_directory")).isEqualTo(root + "/data1/pgdata");
            assertThat(one.home().data().resolve("pg_wal").toRealPath()).hasParent(root.resolve("wal1"));
            one.execute("CREATE TABLE t AS SELECT 1 AS i");
            LocalServers.assertDone(new Backrest(one.home(), LocalServers.account(), Ticker.system())
                    .take(one.settings(), BackupType.FULL, _ -> {}));
            one.execute("INSERT INTO t VALUES (2)");

            herd.join(2, 1);
            assertThat(two.query("SHOW data_directory")).isEqualTo(root + "/data2");
            assertThat(two.home().data().resolve("backup_label.old")).content().contains("pgBackRest");
            assertThat(two.query("SELECT sum(i) FROM t")).isEqualTo("3");

            LocalServers.assertDone(two.server().detach());
            LocalServers.assertDone(two.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(two.server().converge());
            LocalServers.assertDone(two.server().checkpoint(false));
            one.execute("INSERT INTO t VALUES (4)");
            LocalServers.assertDone(one.server().kill());
            LocalServers.assertDone(one.server().rewindTo(two.asUpstream()));
            LocalServers.assertDone(one.server().startStandby(two.asUpstream()));
            herd.awaitStreaming(1, 2);
            assertThat(one.query("SELECT sum(i) FROM t")).isEqualTo("3");

            LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            herd.join(1, 2);
            assertThat(entries(root.resolve("wal1")))
                    .as("the replaced data directory keeps its WAL")
                    .hasSize(2);
            one.server().discardReplaced();
            assertThat(entries(root.resolve("wal1")))
                    .containsExactly(one.home().data().resolve("pg_wal").toRealPath());

            var quarantine = new Quarantine(one.home().quarantine(), files);
            quarantine.age(Quarantine.AGE_STEP);
            assertThat(entries(one.home().quarantine())).hasSize(1);
            quarantine.age(Quarantine.AGE_STEP);
            assertThat(one.home().quarantine()).isEmptyDirectory();
        }
        assertThat(root.resolve("wal1")).isEmptyDirectory();
        assertThat(root.resolve("wal2")).isEmptyDirectory();
    }

    @Test
    void tablespacesAreRestoredBesideThoseInUse() throws Exception {
        var mounted = mount(
                "mounted",
                "--bind",
                "-orw",
                Files.createDirectory(root.resolve("bound")).toString());
        var plain = root.resolve("plain");
        files.directory(plain);
        try (var herd = withBackups(2)) {
            var one = herd.declare(1, Map.of("pg_wal_dir", volume("wal").toString()));
            herd.bootstrap(1);
            var backups = new Backrest(one.home(), LocalServers.account(), Ticker.system());
            LocalServers.assertDone(backups.take(one.settings(), BackupType.FULL, _ -> {}));
            one.execute(
                    "CREATE TABLESPACE mounted LOCATION '%s'".formatted(mounted),
                    "CREATE TABLESPACE plain LOCATION '%s'".formatted(plain),
                    "CREATE TABLE a TABLESPACE mounted AS SELECT 1 AS i",
                    "CREATE TABLE b TABLESPACE plain AS SELECT 1 AS i");
            var restore = new OperationId("restore");
            assertThat(backups.restore(one.settings(), restore, RestoreSpec.to(new RecoveryTarget.EndOfWal()), _ -> {}))
                    .asString()
                    .contains("was created after backup");
            assertThat(herd.member(2).server().cloneFrom(one.asUpstream(), _ -> {}))
                    .as("both members are on this machine")
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why()).contains("has files of another server"));

            LocalServers.assertDone(backups.take(one.settings(), BackupType.FULL, _ -> {}));
            one.execute(
                    "INSERT INTO a VALUES (2)",
                    "INSERT INTO b VALUES (2)",
                    "SELECT pg_create_restore_point('here')",
                    "INSERT INTO a VALUES (4)",
                    "INSERT INTO b VALUES (4)");
            var last = one.query("SELECT pg_walfile_name(pg_switch_wal())");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(one.query("SELECT coalesce(last_archived_wal, '') FROM pg_stat_archiver"))
                            .isGreaterThanOrEqualTo(last));
            LocalServers.assertDone(backups.restore(
                    one.settings(), restore, RestoreSpec.to(new RecoveryTarget.RestorePoint("here")), _ -> {}));
            var sum = "SELECT (SELECT sum(i) FROM a) + (SELECT sum(i) FROM b)";
            assertThat(one.query(sum)).isEqualTo("14");

            LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(one.server().takeRestored(restore));
            LocalServers.assertDone(one.server().startPrimary());
            LocalServers.awaitState(one, ServerState.RUNNING);
            assertThat(one.query(sum)).isEqualTo("6");
            assertThat(Tablespaces.links(one.home().data()).values()).containsExactlyInAnyOrder(mounted, plain);
            assertThat(one.home().data().resolve("pg_wal").toRealPath()).hasParent(root.resolve("wal"));
            var before =
                    ServerFiles.siblings(one.home().data(), ".before-restore-").getFirst();
            assertThat(Tablespaces.links(before).values())
                    .hasSize(2)
                    .doesNotContain(mounted, plain)
                    .allSatisfy(kept -> assertThat(kept).isNotEmptyDirectory());
        }
        assertThat(mounted).isEmptyDirectory();
        assertThat(ServerFiles.siblings(plain, "")).containsExactly(plain);
    }

    @Test
    void aRewindUndoesChangesInATablespaceOnAMountPoint() throws Exception {
        var first = volume("space1");
        var second = volume("space2");
        try (var herd = LocalServers.of(2)) {
            var one = herd.member(1);
            var two = herd.member(2);
            herd.bootstrap(1);
            one.execute(
                    "CREATE TABLESPACE space LOCATION '%s'".formatted(first),
                    "CREATE TABLE t TABLESPACE space AS SELECT 1 AS i");

            // The members share a file system, so the standby's copy of the tablespace needs another path.
            LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            files.directory(two.home().directory());
            copy(one.home().data(), two.home().data());
            copy(first, second);
            var link = entries(two.home().data().resolve("pg_tblspc")).getFirst();
            Files.delete(link);
            Files.createSymbolicLink(link, second);
            LocalServers.assertDone(one.server().startPrimary());
            LocalServers.awaitState(one, ServerState.RUNNING);
            LocalServers.assertDone(two.server().startStandby(one.asUpstream()));
            herd.awaitStreaming(2, 1);

            LocalServers.assertDone(two.server().detach());
            LocalServers.assertDone(two.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(two.server().converge());
            two.execute("INSERT INTO t VALUES (2)");
            LocalServers.assertDone(two.server().checkpoint(false));
            one.execute("INSERT INTO t VALUES (4)", "CREATE TABLE diverged TABLESPACE space AS SELECT 1");
            var diverged = one.home().data().resolve(one.query("SELECT pg_relation_filepath('diverged')"));
            assertThat(diverged).exists();
            var replaced = new Tablespaces(files).leaseState(first, Path.of("data.before-restore-1"));
            files.directory(replaced);
            files.write(replaced.resolve("relation"), "rows");
            LocalServers.assertDone(one.server().kill());

            LocalServers.assertDone(one.server().rewindTo(two.asUpstream()));
            LocalServers.assertDone(one.server().startStandby(two.asUpstream()));
            herd.awaitStreaming(1, 2);
            assertThat(one.query("SELECT sum(i) FROM t")).isEqualTo("3");
            assertThat(diverged).doesNotExist();
            assertThat(replaced.resolve("relation")).hasContent("rows");
            assertThat(Tablespaces.links(one.home().data()).values()).containsExactly(first);

            LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            // As after a crash during a rewind.
            files.write(Path.of(one.home().data() + Tablespaces.REWINDING), "");
            new Tablespaces(files).isolate(one.home().data());
            herd.join(1, 2);
            assertThat(Tablespaces.links(one.home().data()).values())
                    .as("a clone keeps this host's location")
                    .containsExactly(first);
            assertThat(one.query("SELECT sum(i) FROM t")).isEqualTo("3");
        }
    }

    @Test
    void linksMadeAfterTheBuildSurviveRewindCloneAndRestore() throws Exception {
        var disk = volume("disk");
        var wal = volume("wal");
        var log = volume("log");
        try (var herd = withBackups(2)) {
            var one = herd.member(1);
            var two = herd.member(2);
            var data = one.home().data();
            herd.bootstrap(1);
            files.directory(data.resolve("log"));
            herd.join(2, 1);
            var backups = new Backrest(one.home(), LocalServers.account(), Ticker.system());
            LocalServers.assertDone(backups.take(one.settings(), BackupType.FULL, _ -> {}));
            LocalServers.assertDone(two.server().detach());
            LocalServers.assertDone(two.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(two.server().converge());
            LocalServers.assertDone(two.server().checkpoint(false));
            LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            moveAndLink(data.resolve("pg_wal"), wal);
            moveAndLink(data.resolve("log"), log);
            moveAndLink(data, disk.resolve("moved"));

            LocalServers.assertDone(one.server().rewindTo(two.asUpstream()));
            Files.writeString(wal.resolve("notes"), "an operator's");
            for (var clone = 0; clone < 2; clone++) {
                herd.join(1, 2);
                one.server().discardReplaced();
                assertThat(one.server().checkLayout()).isEmpty();
                assertThat(entries(disk)).containsExactly(data.toRealPath());
                assertThat(entries(wal))
                        .containsExactlyInAnyOrder(data.resolve("pg_wal").toRealPath(), wal.resolve("notes"));
                LocalServers.assertDone(one.server().stop(LocalServers.LIMIT));
            }

            var restore = new OperationId("restore");
            LocalServers.assertDone(backups.restore(
                    one.settings(), restore, RestoreSpec.to(new RecoveryTarget.EndOfBackup()), _ -> {}));
            LocalServers.assertDone(one.server().takeRestored(restore));
            LocalServers.assertDone(one.server().startPrimary());
            LocalServers.awaitState(one, ServerState.RUNNING);
            assertThat(data.toRealPath()).hasParent(disk);
            assertThat(data.resolve("pg_wal").toRealPath()).hasParent(wal);
            assertThat(data.resolve("log").toRealPath()).isEqualTo(log);
        }
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void noCloneIsMadeOverAMountPointOrWithoutAVolume() throws Exception {
        var volume = volume("volume");
        try (var herd = LocalServers.of(2)) {
            var two = herd.declare(2, Map.of("pg_data", volume.toString())).server();
            var primary = herd.member(1).asUpstream();
            herd.bootstrap(1);
            herd.join(2, 1);
            var inside = volume("volume/pgdata/old logs");
            assertThat(two.checkLayout()).singleElement().asString().contains(inside + " is a mount point");
            LocalServers.assertDone(two.stop(LocalServers.LIMIT));
            assertThat(two.cloneFrom(primary, _ -> {})).asString().contains(inside + " is a mount point");

            unmount();
            assertThat(two.checkLayout()).singleElement().asString().contains(volume + ", which is not mounted");
            assertThat(two.cloneFrom(primary, _ -> {})).asString().contains("not mounted");
            assertThat(volume).isEmptyDirectory();
        }
    }

    private void moveAndLink(Path directory, Path target) throws Exception {
        copy(directory, target);
        files.deleteTree(directory);
        Files.createSymbolicLink(directory, target);
    }

    private static void copy(Path from, Path to) throws Exception {
        assertThat(new ProcessBuilder("cp", "-aT", from.toString(), to.toString())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void anInstanceKeepsItsDataAndTakesNobodyElses() throws IOException {
        try (var herd = LocalServers.of(2)) {
            var usual = herd.member(1).home();
            var declared = Optional.of(root.resolve("declared"));
            files.directory(usual.data().resolve("base"));
            var existing = DataLocation.choose(usual, declared, LocalServers.account());
            assertThat(existing.home()).isEqualTo(usual);
            assertThat(existing.problem().orElseThrow()).contains("keeps its data in " + usual.data());

            var fresh = herd.member(2).home();
            files.directory(fresh.directory());
            files.directory(root.resolve("declared/base"));
            var occupied = DataLocation.choose(fresh, declared, LocalServers.account());
            assertThat(occupied.home()).isEqualTo(fresh);
            assertThat(occupied.problem().orElseThrow()).contains("not empty");
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
