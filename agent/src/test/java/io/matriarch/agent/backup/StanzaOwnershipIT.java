package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.OwnerId;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real clusters of one name around one repository. */
class StanzaOwnershipIT {

    private static final PitrSource PITR = new PitrSource(
            new ClusterName("pg-herd"),
            RestoreSpec.to(new RecoveryTarget.EndOfBackup()),
            Optional.empty(),
            Optional.empty());

    private final List<LocalServers> herds = new ArrayList<>();
    private final ServerFiles files = new ServerFiles(LocalServers.account());

    @SuppressWarnings("NullAway.Init")
    private Path shared;

    @BeforeEach
    void createTheRepository() throws IOException {
        shared = Files.createTempDirectory("repositories-");
        LocalServers.account().own(shared);
    }

    @AfterEach
    void stopAll() throws IOException {
        herds.forEach(LocalServers::close);
        files.deleteTree(shared);
    }

    @Test
    void aCopyChangesNothingUntilItTakesTheStanzaOverAndThenTheFormerOwnerStops() throws IOException {
        var production = production(1);
        var label = backups("first").getFirst();
        var untouched = contents("first");

        var copy = copy(1, repository("first", 1), PITR).member(1);
        archiveSegment(copy);
        assertThat(look(copy).unarchived()).contains(true);
        assertThat(look(copy).trouble().orElseThrow()).contains("matriarch take-over pg-herd");
        assertThat(backUp(copy)).asString().contains("belongs to another cluster");
        archiveSegment(copy);
        assertThat(contents("first")).isEqualTo(untouched);

        LocalServers.assertDone(backrest(copy).takeOver(copy.settings(), _ -> {}));
        assertThat(backups("first")).as("a takeover expires nothing").hasSize(2).contains(label);
        assertThat(look(copy).unarchived()).isEmpty();
        assertThat(isStored("first", archiveSegment(copy))).isTrue();

        assertThat(backUp(production)).asString().contains("belongs to another cluster");
        assertThat(isStored("first", archiveSegment(production))).isFalse();
        assertThat(look(production).unarchived()).contains(true);

        LocalServers.assertDone(backrest(production).takeOver(production.settings(), _ -> {}));
        assertThat(look(production).unarchived()).isEmpty();
        assertThat(look(copy).unarchived()).contains(true);
    }

    /** The backup and the restored data directory are production's, and have no trace of the copy. */
    @Test
    void aCopyStaysOneAfterACloneFromTheBackupAndARestore() throws IOException {
        production(1);
        var untouched = contents("first");
        var herd = copy(2, repository("first", 1), PITR);
        var standby = herd.declare(2, Map.of("pg_clone_from", "backup"));
        LocalServers.assertDone(standby.server().cloneFrom(herd.member(1).asUpstream(), _ -> {}));
        assertThat(standby.home().data().resolve("backup_label")).content().contains("pgBackRest");
        assertThat(id(standby)).isEqualTo(id(herd.member(1))).isNotEqualTo(OwnerId.ORIGINAL);

        var primary = herd.member(1);
        var restore = new OperationId("restore");
        var first = new RestoreSpec(
                new RecoveryTarget.EndOfBackup(), Optional.empty(), Optional.of(new Timeline(1)), false);
        LocalServers.assertDone(backrest(primary).restore(primary.settings(), restore, first, _ -> {}));
        LocalServers.assertDone(primary.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(primary.server().takeRestored(restore));
        LocalServers.assertDone(primary.server().startPrimary());
        LocalServers.awaitState(primary, ServerState.RUNNING);
        archiveSegment(primary);

        assertThat(look(primary).unarchived()).contains(true);
        assertThat(contents("first")).isEqualTo(untouched);
    }

    @Test
    void theNextPrimaryOfARecoveredClusterArchivesFromItsPromotionOn() throws IOException {
        LocalServers.assertDone(production(2).server().kill());
        var herd = copy(2, repository("first", 2), PITR);
        LocalServers.assertDone(backrest(herd.member(1)).takeOver(herd.member(1).settings(), _ -> {}));
        herd.join(2, 1);
        var next = herd.member(2);
        backrest(next).inspect(next.settings(), false);

        LocalServers.assertDone(herd.member(1).server().kill());
        LocalServers.assertDone(next.server().promote(Duration.ofSeconds(10)));

        assertThat(isStored("first", archiveSegment(next))).isTrue();
        assertThat(look(next).trouble()).isEmpty();
    }

    @Test
    void aCopyUsesASecondRepositoryOfItsOwnUnlessArchivingIsOff() throws IOException {
        production(1);
        var untouched = contents("first");
        var off = new PitrSource(PITR.cluster(), PITR.restoration(), Optional.of(false), Optional.empty());
        var silent = copy(1, withSecond("unused"), off).member(1);
        assertThat(look(silent).trouble().orElseThrow()).contains("pg_pitr.archive: false");
        assertThat(backUp(silent)).asString().contains("pg_pitr.archive: false");
        archiveSegment(silent);
        assertThat(shared.resolve("unused")).doesNotExist();

        var copy = copy(1, withSecond("own"), PITR).member(1);
        assertThat(look(copy).unarchived()).isEmpty();
        assertThat(backUp(copy))
                .asString()
                .contains("repository 1: the repository belongs to another cluster", "repository 2: completed");
        assertThat(isStored("own", archiveSegment(copy))).isTrue();
        assertThat(contents("first")).isEqualTo(untouched);
    }

    @Test
    void anOlderInventoryDoesNotTurnArchivingOffAgain() throws IOException {
        production(1);
        var off = new PitrSource(PITR.cluster(), PITR.restoration(), Optional.of(false), Optional.empty());
        var recovered = copy(1, repository("first", 1), off).member(1);
        var created = recovered.settings();
        var lifted = withInterior(
                created,
                new DatabaseSettings(List.of(), List.of(), Optional.empty(), Optional.of(PITR)),
                Optional.empty());
        LocalServers.assertDone(recovered.server().reconfigure(lifted));
        LocalServers.assertDone(backrest(recovered).takeOver(lifted, _ -> {}));

        LocalServers.assertDone(recovered.server().reconfigure(created));

        assertThat(isStored("first", archiveSegment(recovered))).isTrue();
        assertThat(look(recovered).trouble()).isEmpty();
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void archivingGoesOnAtOnceWhenTheAsynchronousProcessIsKilled() throws Exception {
        var primary = production(1);
        archiveSegment(primary);
        // A lock file makes the next push asynchronous, and a pipe in place of archive.info keeps it waiting.
        var locks = new BackrestFiles(primary.home()).directory().resolve("lock");
        files.directory(locks);
        files.directory(locks.resolve("1"));
        files.write(locks.resolve("1/other.lock"), "");
        var info = shared.resolve("first/archive/pg-herd/archive.info");
        var saved = Files.move(info, info.resolveSibling("saved"));
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", info.toString())
                        .start()
                        .waitFor())
                .isZero();
        primary.execute("SELECT txid_current()");
        primary.execute("SELECT pg_switch_wal()");
        var pipe = Files.newOutputStream(info);
        try (pipe) {
            Files.move(saved, info, StandardCopyOption.REPLACE_EXISTING);
            new AsyncArchiver(primary.home()).kill();

            assertThat(isStored("first", archiveSegment(primary))).isTrue();
        }
    }

    @Test
    void aCopyDoesNotClaimAStanzaWhoseVolumeIsNotMounted() throws IOException {
        LocalServers.assertDone(production(1).server().kill());
        var copy = copy(1, repository("first", 1), PITR).member(1);
        assertThat(look(copy).unarchived()).contains(true);

        Files.move(shared.resolve("first"), shared.resolve("unmounted"));
        assertThat(look(copy).unarchived()).contains(true);
        files.deleteTree(shared.resolve("first"));
        Files.move(shared.resolve("unmounted"), shared.resolve("first"));

        assertThat(isStored("first", archiveSegment(copy))).isFalse();
    }

    @Test
    void aClusterThatReplacesACopyDoesNotContinueTheStanzaOfItsSource() throws IOException {
        var system = production(1).report().system();
        var untouched = contents("first");
        var host = copy(1, repository("first", 1), PITR).member(1);
        LocalServers.assertDone(host.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(host.server().deleteData());

        var rebuilt = rebuild(host, system);

        assertThat(look(rebuilt).unarchived()).contains(true);
        assertThat(contents("first")).isEqualTo(untouched);
    }

    @Test
    void aStandbyClusterIsACopyEvenOnTheHostOfARemovedOriginal() throws IOException {
        var production = production(1);
        var herd = herd(1, declared(repository("first", 1)));
        var standby = herd.member(1);
        herd.bootstrap(1);
        LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(standby.server().deleteData());
        var upstream = production.asUpstream();
        var foreign = new Upstream("upstream", production.settings().address(), upstream.port());

        LocalServers.assertDone(standby.server().cloneFrom(foreign, _ -> {}));

        assertThat(id(standby)).isNotEqualTo(id(production));
    }

    /** A rebuilt cluster is another system in the same stanza, as an upgraded one is. */
    @Test
    void theFirstTwoFullBackupsOfANewSystemExpireNothing() throws IOException {
        var host = production(1);
        var before = backups("first");
        var system = host.report().system();
        LocalServers.assertDone(host.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(host.server().deleteData());
        var rebuilt = rebuild(host, system);

        LocalServers.assertDone(backUp(rebuilt));
        LocalServers.assertDone(backUp(rebuilt));
        assertThat(backups("first")).hasSize(3).containsAll(before);

        LocalServers.assertDone(backUp(rebuilt));
        assertThat(backups("first")).hasSize(1).doesNotContainAnyElementsOf(before);
    }

    @Test
    void aBackupWaitsWhileTheRegularCheckUpgradesTheStanza() throws Exception {
        var host = production(1);
        var system = host.report().system();
        LocalServers.assertDone(host.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(host.server().deleteData());
        var rebuilt = rebuild(host, system);
        var agent = backrest(rebuilt);
        var check = new FutureTask<>(() -> agent.inspect(rebuilt.settings(), true));
        var backup = new FutureTask<>(() -> agent.take(rebuilt.settings(), BackupType.FULL, _ -> {}));
        // A pipe in place of archive.info keeps stanza-upgrade waiting with its locks.
        var info = shared.resolve("first/archive/pg-herd/archive.info");
        var saved = Files.move(info, info.resolveSibling("saved"));
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", info.toString())
                        .start()
                        .waitFor())
                .isZero();

        try (var _ = new RandomAccessFile(info.toFile(), "rw")) {
            Thread.ofVirtual().start(check);
            var locks = new BackrestFiles(rebuilt.home()).directory().resolve("lock");
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(locks).isDirectoryContaining("glob:**/pg-herd-archive*.lock"));
            Thread.ofVirtual().start(backup);
            assertThat(backup).failsWithin(Duration.ofSeconds(2)).withThrowableOfType(TimeoutException.class);
            Files.move(saved, info, StandardCopyOption.ATOMIC_MOVE);
        }

        LocalServers.assertDone(backup.get(1, TimeUnit.MINUTES));
        assertThat(check).succeedsWithin(LocalServers.LIMIT);
        assertThat(backups("first")).hasSize(2);
    }

    @Test
    void nothingExpiresWithoutARetention() throws IOException {
        var primary = production(Retention.UNLIMITED);

        LocalServers.assertDone(backUp(primary));
        LocalServers.assertDone(backUp(primary));

        assertThat(backups("first")).hasSize(3);
    }

    /** With one full backup, and nothing left to archive. */
    private LocalServers.Animal production(int retainedFull) {
        var herd = herd(1, declared(repository("first", retainedFull)));
        herd.bootstrap(1);
        var primary = herd.member(1);
        LocalServers.assertDone(backUp(primary));
        archiveSegment(primary);
        return primary;
    }

    private LocalServers copy(int size, BackupSpec backups, PitrSource origin) {
        var herd = herd(
                size,
                declared(backups)
                        .withInterior(
                                new DatabaseSettings(List.of(), List.of(), Optional.empty(), Optional.of(origin))));
        herd.bootstrap(1);
        return herd;
    }

    /** An empty cluster on that host, after the data of {@code former} were deleted. */
    private static LocalServers.Animal rebuild(
            LocalServers.Animal host,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<SystemIdentifier> former) {
        var settings = withInterior(host.settings(), DatabaseSettings.NONE, former);
        var rebuilt = new LocalServers.Animal(host.server(), settings, host.home());
        LocalServers.assertDone(host.server().reconfigure(settings));
        LocalServers.assertDone(host.server().initialize(_ -> {}));
        LocalServers.assertDone(host.server().startPrimary());
        LocalServers.awaitState(rebuilt, ServerState.RUNNING);
        LocalServers.assertDone(host.server().converge());
        return rebuilt;
    }

    private static ServerSettings withInterior(
            ServerSettings old,
            DatabaseSettings interior,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<SystemIdentifier> former) {
        return new ServerSettings(
                old.instance(),
                old.address(),
                old.cluster().withInterior(interior),
                old.members(),
                old.postgresPassword(),
                old.replicationPassword(),
                old.rolePasswords(),
                old.backupSecrets(),
                old.baselines(),
                former,
                Optional.empty(),
                Optional.empty());
    }

    private LocalServers herd(int size, ClusterSettings declared) {
        herds.add(LocalServers.of(size, "", declared, new TreeMap<>()));
        return herds.getLast();
    }

    private static ClusterSettings declared(BackupSpec backups) {
        return ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(backups)));
    }

    private BackupSpec repository(String name, int retainedFull) {
        return new BackupSpec(Optional.of(shared.resolve(name).toString()), retainedFull, false);
    }

    private BackupSpec withSecond(String name) {
        return repository("first", 1)
                .with(BackupOptions.NONE.withSecond(
                        Map.of("path", shared.resolve(name).toString(), "retention-full", "1")));
    }

    private String id(LocalServers.Animal member) throws IOException {
        return new OwnerId(member.home(), files).read().orElseThrow();
    }

    private static Backrest backrest(LocalServers.Animal member) {
        return new Backrest(member.home(), LocalServers.account(), Ticker.system());
    }

    private static ArchiveReport look(LocalServers.Animal primary) {
        return backrest(primary).inspect(primary.settings(), true);
    }

    private static Outcome backUp(LocalServers.Animal primary) {
        return backrest(primary).take(primary.settings(), BackupType.FULL, _ -> {});
    }

    /** Returns once PostgreSQL may remove the segment, whether or not it was stored. */
    private static String archiveSegment(LocalServers.Animal primary) {
        primary.execute("SELECT txid_current()");
        var name = primary.query("SELECT pg_walfile_name(pg_switch_wal())");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(primary.home().data().resolve("pg_wal/archive_status/" + name + ".ready"))
                        .doesNotExist());
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(primary.query("SELECT last_archived_wal FROM pg_stat_archiver"))
                        .startsWith(name));
        return name;
    }

    private boolean isStored(String repository, String segment) throws IOException {
        return contents(repository).stream().anyMatch(file -> file.contains("/" + segment + "-"));
    }

    private List<String> backups(String repository) throws IOException {
        try (var entries = Files.list(shared.resolve(repository + "/backup/pg-herd"))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.endsWith("F"))
                    .sorted()
                    .toList();
        }
    }

    /** Every file and directory, with the time of its last change. */
    private List<String> contents(String repository) throws IOException {
        try (var tree = Files.walk(shared.resolve(repository))) {
            return tree.map(path -> path + " " + path.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }
}
