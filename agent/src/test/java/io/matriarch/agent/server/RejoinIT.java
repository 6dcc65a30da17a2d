package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Standbys and former primaries that need WAL which checkpoints remove. No WAL is kept beyond what slots and recovery need. */
class RejoinIT {

    private static final Map<String, String> KEEPS_NOTHING =
            Map.of("wal_keep_size", "0", "wal_recycle", "off", "wal_init_zero", "off");

    /** The redo position of the last common checkpoint lies some segments before its record, and only the crashed primary has them. */
    @Test
    void aCrashedBusyPrimaryKeepsTheWalThatItReplaysAfterTheRewind() {
        try (var herd = herd(ClusterSettings.defaults())) {
            diverge(herd);
            herd.member(2)
                    .execute(
                            "SELECT pg_drop_replication_slot('pg_herd_1')",
                            "SELECT pg_create_physical_replication_slot('pg_herd_1', true)",
                            "CHECKPOINT");
            LocalServers.assertDone(herd.member(1).server().kill());
            rewindsAndStreams(herd);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRewindCopiesACommonSegmentOnlyIfItIsDamagedAndNoPreallocatedOne(boolean damaged) throws IOException {
        try (var herd = herd(ClusterSettings.defaults())) {
            var former = herd.member(1);
            var leader = herd.member(2);
            // The names differ, because a standby's agent copies the primary's slots.
            former.execute("SELECT pg_create_physical_replication_slot('on_former', true)");
            leader.execute("SELECT pg_create_physical_replication_slot('on_leader', true)");
            writeSegments(former, 2);
            var wal = former.home().data().resolve("pg_wal");
            var common = wal.resolve(former.query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())"));
            writeSegments(former, 1);
            former.execute("CHECKPOINT");
            writeSegments(former, 1);
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(leader.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(leader.server().converge());
            leader.execute("INSERT INTO t VALUES ('new')", "CHECKPOINT");
            former.execute("INSERT INTO t VALUES ('lost')");
            LocalServers.assertDone(former.server().kill());
            var leadersWal = leader.home().data().resolve("pg_wal");
            assertThat(leadersWal.resolve(common.getFileName())).exists();
            LocalServers.account().own(Files.copy(common, wal.resolve("0000000100000000000000F0")));
            LocalServers.account().own(Files.copy(common, leadersWal.resolve("0000000200000000000000F0")));
            if (damaged) {
                var bytes = Files.readAllBytes(common);
                bytes[70] ^= 1;
                Files.write(common, bytes);
            }
            var written = Files.getLastModifiedTime(common);

            rewindsAndStreams(herd);

            assertThat(Files.getLastModifiedTime(common).equals(written)).isNotEqualTo(damaged);
            assertThat(Files.mismatch(common, leadersWal.resolve(common.getFileName())))
                    .isNegative();
            assertThat(wal.resolve("0000000200000000000000F0")).doesNotExist();
            try (var kept = Files.walk(former.home().quarantine())) {
                assertThat(kept.map(Object::toString).toList())
                        .anyMatch(name -> name.matches(".*/[0-9A-F]{24}"))
                        .noneMatch(name -> name.endsWith("F0"));
            }
        }
    }

    @Test
    void aRewindBeforeTheNewPrimaryHasMadeItsSlotsReservesTheWalFromBeforeThePromotion() {
        try (var herd = herd(ClusterSettings.defaults())) {
            var former = herd.member(1);
            var leader = herd.member(2);
            LocalServers.assertDone(leader.server().promote(LocalServers.LIMIT));
            leader.execute("INSERT INTO t VALUES ('new')", "CHECKPOINT");
            former.execute("INSERT INTO t VALUES ('lost')");
            LocalServers.assertDone(former.server().kill());
            var start = "SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = ";
            var beforePromotion = leader.query(start + "'matriarch_promotion'");

            LocalServers.assertDone(former.server().rewindTo(leader.asUpstream()));
            LocalServers.assertDone(leader.server().converge());

            assertThat(leader.query(start + "'pg_herd_1'")).isEqualTo(beforePromotion);
        }
    }

    @Test
    void theNewPrimaryKeepsTheWalThatTheShutdownOfTheFormerHasRemoved() {
        try (var herd = herd(ClusterSettings.defaults())) {
            diverge(herd);
            assertThat(herd.member(2).query("SELECT string_agg(slot_name, ',') FROM pg_replication_slots"))
                    .isEqualTo("pg_herd_1");
            var common = herd.member(1).query("SELECT pg_walfile_name(checkpoint_lsn) FROM pg_control_checkpoint()");
            LocalServers.assertDone(herd.member(1).server().stop(LocalServers.LIMIT));
            assertThat(herd.member(1).home().data().resolve("pg_wal").resolve(common))
                    .doesNotExist();
            rewindsAndStreams(herd);
        }
    }

    @Test
    void walThatRecoveryLacksAndNoServerHasIsFoundOutWhileTheStandbyStarts() throws IOException {
        try (var herd = herd(ClusterSettings.defaults())) {
            diverge(herd);
            var former = herd.member(1);
            var leader = herd.member(2);
            var redo = former.query("SELECT redo_wal_file FROM pg_control_checkpoint()");
            leader.execute("SELECT pg_drop_replication_slot('pg_herd_1')", "CHECKPOINT");
            LocalServers.assertDone(former.server().kill());
            LocalServers.assertDone(former.server().rewindTo(leader.asUpstream()));
            var second = "%s%08X".formatted(redo.substring(0, 16), Long.parseLong(redo.substring(16), 16) + 1);
            var segment = former.home().data().resolve("pg_wal").resolve(second);

            // As an agent leaves it that dies right after pg_rewind.
            var aside = Files.createDirectory(former.home().data().resolveSibling("data.new-wal"));
            Files.move(segment, aside.resolve(second));
            former.server().finishRewind();
            assertThat(segment).exists();
            assertThat(aside).doesNotExist();

            Files.delete(segment);

            assertThat(former.server().compareWith(leader.asUpstream())).isInstanceOf(Fit.WalRemoved.class);
            LocalServers.assertDone(former.server().startStandby(leader.asUpstream()));
            assertThat(former.server().compareWith(leader.asUpstream())).isInstanceOf(Fit.WalRemoved.class);
        }
    }

    @Test
    void aStandbyFetchesFromTheArchiveWhatTheLeaderHasRemovedAcrossAPromotion() throws IOException {
        var repository = Files.createTempDirectory("repository-");
        LocalServers.account().own(repository);
        var shared = new BackupSpec(Optional.of(repository.toString()), 2, false);
        try (var herd = herd(
                3, ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(shared))))) {
            var first = herd.member(1);
            var leader = herd.member(2);
            var standby = herd.member(3);
            LocalServers.assertDone(new Backrest(first.home(), LocalServers.account(), Ticker.system())
                    .take(first.settings(), BackupType.FULL, _ -> {}));
            herd.awaitStreaming(3, 1);
            LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
            writeSegments(first, 2);
            awaitArchived(first);
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(first.server().kill());
            LocalServers.assertDone(leader.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(leader.server().converge());
            writeSegments(leader, 2);
            awaitArchived(leader);
            leader.execute(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots", "CHECKPOINT", "CHECKPOINT");
            LocalServers.assertDone(leader.server().converge());

            // A segment of its base backup is archived by the first checkpoint, and removed by a later one.
            awaitArchived(leader);
            leader.execute("CHECKPOINT");
            assertThat(standby.server().compareWith(leader.asUpstream())).isEqualTo(new Fit.InArchive());
            LocalServers.assertDone(
                    standby.server().startStandby(leader.asUpstream().after(CatchUp.RESTORE_FROM_ARCHIVE)));
            herd.awaitStreaming(3, 2);
            assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo("4");
            LocalServers.assertDone(standby.server().converge());
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.query("SHOW restore_command")).isEmpty());

            // pg_rewind finds there what both servers have removed.
            LocalServers.assertDone(standby.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(standby.server().converge());
            standby.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            writeSegments(standby, 1);
            standby.execute("CHECKPOINT");
            leader.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            var common = leader.query("SELECT pg_walfile_name(checkpoint_lsn) FROM pg_control_checkpoint()");
            writeSegments(leader, 2);
            awaitArchived(leader);
            LocalServers.assertDone(leader.server().stop(LocalServers.LIMIT));
            assertThat(leader.home().data().resolve("pg_wal").resolve(common)).doesNotExist();
            assertThat(standby.home().data().resolve("pg_wal").resolve(common)).doesNotExist();
            LocalServers.assertDone(leader.server().rewindTo(standby.asUpstream()));
        } finally {
            new ServerFiles(LocalServers.account()).deleteTree(repository);
        }
    }

    @Test
    void aFormerPrimaryWhoseWalCannotBeReadIsKeptInQuarantineAndLeftToAClone() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var former = herd.member(1);
            var redo = former.query("SELECT redo_wal_file FROM pg_control_checkpoint()");
            LocalServers.assertDone(former.server().kill());
            LocalServers.assertDone(herd.member(2).server().promote(LocalServers.LIMIT));
            Files.write(former.home().data().resolve("pg_wal").resolve(redo), new byte[16 << 20]);

            assertThat(former.server().compareWith(herd.member(2).asUpstream())).isInstanceOf(Fit.OtherFork.class);
            assertThat(former.server().rewindTo(herd.member(2).asUpstream())).isInstanceOf(Outcome.Failed.class);
            assertThat(former.home().quarantine()).isNotEmptyDirectory();
        }
    }

    private static LocalServers herd(ClusterSettings settings) {
        return herd(2, settings);
    }

    private static LocalServers herd(int size, ClusterSettings settings) {
        var herd = LocalServers.of(
                size,
                "",
                LocalServers.declared(settings, 5432, List.of(), List.of(), new TreeMap<>(KEEPS_NOTHING)),
                new TreeMap<>());
        try {
            herd.bootstrap(1);
            herd.member(1).execute("CREATE TABLE t (a text)");
            for (var seq = 2; seq <= size; seq++) {
                herd.join(seq, 1);
            }
            return herd;
        } catch (RuntimeException | AssertionError e) {
            herd.close();
            throw e;
        }
    }

    /** A checkpoint spans three segments; then the second is promoted, and both write. */
    private static void diverge(LocalServers herd) {
        var first = herd.member(1);
        var next = herd.member(2);
        checkpointBesideWrites(first);
        writeSegments(first, 1);
        herd.awaitStreaming(2, 1);
        // Until the standby has reported the last segment, its slot keeps the one before.
        Eventually.within(
                LocalServers.LIMIT,
                () -> first.query("SELECT restart_lsn >= pg_current_wal_flush_lsn() FROM pg_replication_slots")
                        .equals("t"));
        LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));
        LocalServers.assertDone(next.server().checkpoint());
        LocalServers.assertDone(next.server().converge());
        next.execute("INSERT INTO t VALUES ('new')", "CHECKPOINT");
        first.execute("INSERT INTO t VALUES ('lost')");
    }

    /** The checkpoint of a backup is spread over minutes, until its completion target is lowered. */
    private static void checkpointBesideWrites(LocalServers.Animal primary) {
        primary.execute("CREATE TABLE dirty AS SELECT generate_series(1, 100000)");
        var before = primary.log().length();
        var spread = CompletableFuture.runAsync(() -> primary.execute("SELECT pg_backup_start('spread')"));
        Eventually.within(
                LocalServers.LIMIT, () -> primary.log().substring(before).contains("checkpoint starting"));
        writeSegments(primary, 3);
        primary.execute("ALTER SYSTEM SET checkpoint_completion_target = 0", "SELECT pg_reload_conf()");
        spread.join();
        assertThat(primary.query(
                        "SELECT checkpoint_lsn - redo_lsn > 2 * 16 * 1024 * 1024 FROM pg_control_checkpoint()"))
                .isEqualTo("t");
    }

    private static void rewindsAndStreams(LocalServers herd) {
        var former = herd.member(1);
        var leader = herd.member(2).asUpstream();
        assertThat(former.server().compareWith(leader)).isInstanceOf(Fit.Diverged.class);
        LocalServers.assertDone(former.server().rewindTo(leader));
        LocalServers.assertDone(former.server().startStandby(leader));
        herd.awaitStreaming(1, 2);
        assertThat(former.query("SELECT string_agg(a, ',') FROM t WHERE a <> 'segment'"))
                .isEqualTo("new");
        assertThat(former.query("SHOW wal_keep_size")).isEqualTo("0");
    }

    private static void writeSegments(LocalServers.Animal primary, int number) {
        for (var i = 0; i < number; i++) {
            primary.execute("INSERT INTO t VALUES ('segment')", "SELECT pg_switch_wal()");
        }
    }

    private static void awaitArchived(LocalServers.Animal primary) {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(primary.query(
                                "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"))
                        .isEqualTo("0"));
    }
}
