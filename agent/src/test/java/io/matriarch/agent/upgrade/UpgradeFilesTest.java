package io.matriarch.agent.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UpgradeFilesTest {

    private static final OsAccount ACCOUNT = OsAccount.ofThisProcess();
    private static final ServerFiles FILES = new ServerFiles(ACCOUNT);

    private static final int BLOCK_BYTES = 32;
    private static final UpgradeControlData CONTROL = new UpgradeControlData(
            Stream.concat(UpgradeControlData.HISTORY.stream(), UpgradeControlData.FORMAT.stream())
                    .map(label -> label + ": " + BLOCK_BYTES)
                    .collect(Collectors.joining("\n")));

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path root;

    private static Path write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** A data directory with a tablespace in {@code <host>/space}. */
    private Path data(String host, String name, int version) throws IOException {
        var data = root.resolve(host).resolve(name);
        write(data.resolve("PG_VERSION"), version + "\n");
        Files.createSymbolicLink(
                Files.createDirectories(data.resolve("pg_tblspc")).resolve("9"),
                Files.createDirectories(root.resolve(host).resolve("space")));
        return data;
    }

    private Path archiveOfPrimary() throws IOException {
        var old = data("primary", "old", 15);
        var fresh = data("primary", "new", 18);
        write(fresh.resolve("base/5/1259"), "catalog");
        write(fresh.resolve("base/5/200_init"), "");
        write(fresh.resolve("postgresql.conf"), "the primary's");
        write(fresh.resolve("pg_replslot/feed/state"), "slot");
        for (var name : List.of("base/5/100", "base/5/100_fsm", "base/5/200", "pg_tblspc/9/PG_%s_1/5/300")) {
            var link = fresh.resolve(name.formatted(18));
            Files.createDirectories(link.getParent());
            Files.createLink(link, write(old.resolve(name.formatted(15)), "of the primary"));
        }
        var archive = root.resolve("archive.zip");
        UpgradeArchive.write(old, fresh, CONTROL, archive);
        return archive;
    }

    @Test
    void aStandbyLinksItsOwnRelationsAndGetsTheCatalog() throws IOException {
        var old = data("standby", "old", 15);
        var table = write(old.resolve("base/5/100"), "own");
        var inTablespace = write(old.resolve("pg_tblspc/9/PG_15_1/5/300"), "own");
        var fresh = data("standby", "new", 18);

        UpgradeArchive.apply(archiveOfPrimary(), old, fresh, FILES, ACCOUNT);

        assertThat(Files.isSameFile(fresh.resolve("base/5/100"), table)).isTrue();
        assertThat(Files.isSameFile(root.resolve("standby/space/PG_18_1/5/300"), inTablespace))
                .isTrue();
        assertThat(inTablespace).hasContent("own");
        assertThat(fresh.resolve("base/5/1259")).hasContent("catalog");
        assertThat(fresh.resolve("base/5/200_init")).exists();
        assertThat(fresh.resolve("pg_replslot")).isEmptyDirectory();
        assertThat(fresh.resolve("postgresql.conf")).doesNotExist();
    }

    @Test
    void aStandbyThatLacksARelationIsNotLinked() throws IOException {
        var archive = archiveOfPrimary();
        var old = data("standby", "old", 15);
        var fresh = data("standby", "new", 18);

        assertThatThrownBy(() -> UpgradeArchive.apply(archive, old, fresh, FILES, ACCOUNT))
                .hasMessageContaining("lacks the relation file");
    }

    @Test
    void aMissingTablespaceAndAnotherTimelineAreDifferences() throws IOException {
        var old = data("standby", "old", 15);
        Files.delete(old.resolve("pg_tblspc/9"));
        var control = new UpgradeControlData(CONTROL.output().replace("TimeLineID: 32", "TimeLineID: 7"));

        var differences = UpgradeArchive.compare(Files.newInputStream(archiveOfPrimary()), old, control);

        assertThat(differences.orElseThrow().data().orElseThrow())
                .contains("TimeLineID\" as 7 (primary: 32)", "the tablespace pg_tblspc/9 is missing")
                .endsWith("and 1 more");
    }

    @Test
    void anArchiveWithoutAManifestProvesNothing() throws IOException {
        var archive = root.resolve("archive.zip");
        try (var zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.putNextEntry(new ZipEntry("matriarch.links"));
        }

        assertThat(UpgradeArchive.compare(Files.newInputStream(archive), root, CONTROL))
                .isEmpty();
    }

    @Test
    void theNumberOfZipEntriesDoesNotGrowWithTheFiles() throws IOException {
        try (var zip = new ZipFile(archiveOfPrimary().toFile())) {
            assertThat(zip.size()).isEqualTo(3);
        }
    }

    @Test
    void anArchiveWithAnEntryForEachFileIsStillRead() throws IOException {
        var archive = root.resolve("archive.zip");
        try (var zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.putNextEntry(new ZipEntry("global/"));
            zip.putNextEntry(new ZipEntry("global/1262"));
            zip.write('x');
        }
        var fresh = data("standby", "new", 18);

        UpgradeArchive.apply(archive, data("standby", "old", 15), fresh, FILES, ACCOUNT);

        assertThat(fresh.resolve("global/1262")).hasContent("x");
    }

    @Test
    void aForkEndsAtItsLastUsedPageInAnySegment() throws IOException {
        var used = "x".repeat(BLOCK_BYTES);
        var unused = "\0".repeat(BLOCK_BYTES);
        var fork = new RelationFork(write(root.resolve("100"), used + unused), BLOCK_BYTES);
        write(root.resolve("100.1"), unused + unused);
        assertThat(fork.usedBlocks()).isEqualTo(1);

        write(root.resolve("100.2"), used + unused);
        assertThat(fork.usedBlocks()).isEqualTo(5);
        assertThat(fork.blocks()).isEqualTo(6);

        Files.delete(root.resolve("100.1"));
        assertThat(fork.usedBlocks()).isEqualTo(1);
    }

    @Test
    void writesToLinkedFilesAreToldApartByTheOldServersShutdown() throws IOException {
        var directories = new UpgradeDirectories(
                root.resolve("host/data"), new OperationId("op"), FILES, new Waiting(Ticker.system(), Pause.real()));
        var old = data("host", directories.old().getFileName().toString(), 15);
        var fresh = data("host", directories.fresh().getFileName().toString(), 18);
        Files.createDirectories(directories.work());
        Files.createDirectories(fresh.resolve("base/5"));
        for (var name : List.of("base/5/100", "base/5/200", "base/5/300")) {
            Files.createLink(fresh.resolve(name), write(old.resolve(name), "rows"));
        }
        var catalog = write(old.resolve("base/5/1259"), "catalog");
        var check = new UpgradeWriteCheck(directories, FILES);
        check.recordFiles();

        Files.setLastModifiedTime(catalog, FileTime.fromMillis(1_000));
        Files.setLastModifiedTime(old.resolve("base/5/100"), FileTime.fromMillis(1_000));
        Files.setLastModifiedTime(write(directories.disabledControlFile(), ""), FileTime.fromMillis(2_000));
        Files.setLastModifiedTime(fresh.resolve("base/5/200"), FileTime.fromMillis(3_000));

        assertThat(check.writes().beforeLinking()).contains("base/5/100");
        assertThat(check.writesThatCannotBeUndone()).contains("base/5/200");
        directories.restoreOld();
        assertThat(check.writesThatCannotBeUndone()).contains("base/5/200");
    }

    @Test
    void leftoversOfTheNewVersionInATablespaceAreRefused() throws IOException {
        var directories = new UpgradeDirectories(
                data("host", "data", 15), new OperationId("op"), FILES, new Waiting(Ticker.system(), Pause.real()));
        write(root.resolve("host/space/PG_18_1/5/300_vm"), "stale");

        directories.requireNoTablespaceFilesOf(17);
        assertThatThrownBy(() -> directories.requireNoTablespaceFilesOf(18))
                .hasMessageContaining("space/PG_18_1 already exists");
    }

    @Test
    void filesAndDirectoriesThatAreNotPostgresqlsCarryOver() throws IOException {
        var data = data("host", "data", 15);
        write(data.resolve("server.key"), "key");
        write(data.resolve("matriarch.adopted/settings.conf"), "work_mem = '7MB'");
        write(data.resolve("base/5/1259"), "old catalog");
        var certificate = write(root.resolve("renewed.crt"), "certificate");
        Files.createSymbolicLink(data.resolve("server.crt"), certificate);
        Files.createSymbolicLink(data.resolve("alias.key"), data.resolve("server.key"));
        Files.createSymbolicLink(data.resolve("log"), Files.createDirectory(root.resolve("logs")));
        var directories =
                new UpgradeDirectories(data, new OperationId("op"), FILES, new Waiting(Ticker.system(), Pause.real()));
        Files.createDirectory(
                data("host", directories.fresh().getFileName().toString(), 18).resolve("base"));

        directories.retireData();
        directories.carryOverFiles();
        directories.install();
        directories.delete(directories.old());

        assertThat(data.resolve("PG_VERSION")).hasContent("18");
        assertThat(Files.readSymbolicLink(data.resolve("server.crt"))).isEqualTo(certificate);
        assertThat(data.resolve("alias.key")).isSymbolicLink().hasContent("key");
        assertThat(data.resolve("server.key")).hasContent("key");
        assertThat(data.resolve("matriarch.adopted/settings.conf")).hasContent("work_mem = '7MB'");
        assertThat(data.resolve("log").toRealPath())
                .isEqualTo(root.resolve("logs").toRealPath());
        assertThat(data.resolve("base")).isEmptyDirectory();
    }

    @Test
    void thePlanWarnsOfWalThatMovesAndOfDebiansPurge() throws IOException {
        var data = data("host", "data", 15);
        Files.createSymbolicLink(data.resolve("pg_wal"), Path.of("/wal/matriarch-wal-pg-test-1-x"));
        var debian = new UpgradeLayout(Path.of("/var/lib/postgresql/15/unused"), FILES, ACCOUNT);

        assertThat(new UpgradeLayout(data, FILES, ACCOUNT).warnings(15, false))
                .singleElement()
                .asString()
                .contains("moves from /wal");
        assertThat(new UpgradeLayout(data, FILES, ACCOUNT).warnings(15, true)).isEmpty();
        assertThat(debian.warnings(15, false))
                .singleElement()
                .asString()
                .contains("do not purge the package postgresql-15");
        assertThat(debian.warnings(16, false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void theOldDirectoryComesBackFromEveryStage(int stage) throws IOException {
        var data = data("host", "data", 15);
        write(data.resolve("global/pg_control"), "old");
        var relation = write(data.resolve("pg_tblspc/9/PG_15_1/5/300"), "rows");
        var directories =
                new UpgradeDirectories(data, new OperationId("op"), FILES, new Waiting(Ticker.system(), Pause.real()));
        var fresh = data("host", directories.fresh().getFileName().toString(), 18);
        write(fresh.resolve("pg_tblspc/9/PG_18_1/5/1259"), "catalog");
        if (stage >= 1) {
            directories.retireData();
        }
        if (stage >= 2) {
            Files.move(
                    directories.old().resolve("global/pg_control"),
                    directories.old().resolve("global/pg_control.old"));
        }
        if (stage >= 3) {
            directories.install();
        }

        directories.restoreOld();
        directories.restoreOld();

        assertThat(data.resolve("global/pg_control")).hasContent("old");
        assertThat(relation).hasContent("rows");
        assertThat(root.resolve("host/space/PG_18_1")).doesNotExist();
        assertThat(ServerFiles.siblings(data, DataReplacement.UPGRADE_INFIX)).isEmpty();
    }
}
