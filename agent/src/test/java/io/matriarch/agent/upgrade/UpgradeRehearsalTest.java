package io.matriarch.agent.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of a rehearsal that need no server. */
final class UpgradeRehearsalTest {

    private static final Map<String, String> KNOWN_TO_18 = Map.of(
            "max_active_replication_origins",
            "0",
            "autovacuum_worker_slots",
            "0",
            "output_plugin_libraries",
            "pgoutput, test_decoding");

    @Test
    void theSettingsOfExtensionsAreCarriedButNoneThatReachesOutside() {
        var configured = Map.of(
                "cron.database_name",
                "app",
                "output_plugin_libraries",
                "wal2json",
                "archive_command",
                "cp %p /a",
                "data_directory",
                "/data",
                "shared_buffers",
                "64GB");

        assertThat(new UpgradeSettings(Map.of(), configured).carried())
                .containsEntry("cron.database_name", "app")
                .containsEntry("output_plugin_libraries", "wal2json")
                .doesNotContainKeys("archive_command", "data_directory", "shared_buffers");
    }

    @Test
    void newParametersAllowWhatTheOldServerDid() {
        var old = new UpgradeSettings(Map.of("max_replication_slots", "20", "autovacuum_max_workers", "24"), Map.of());

        assertThat(old.added(KNOWN_TO_18, 11, List.of("pgoutput", "wal2json")))
                .isEqualTo(Map.of(
                        "max_active_replication_origins",
                        "20",
                        "autovacuum_worker_slots",
                        "24",
                        "output_plugin_libraries",
                        "\"pgoutput\", \"test_decoding\", \"wal2json\""));
        assertThat(old.added(Map.of(), 11, List.of("wal2json"))).isEmpty();
    }

    @Test
    void aListOfPluginsThatTheOldServerHasIsNotExtended() {
        var old = new UpgradeSettings(Map.of("output_plugin_libraries", "pgoutput"), Map.of());

        assertThat(old.added(KNOWN_TO_18, 0, List.of("wal2json"))).isEmpty();
    }

    @Test
    void dumpsFitIntoTheLockTable() throws IOException {
        var locks = new UpgradeLockTable(64, 100);
        var tables = Map.of("a", 3_000L, "b", 3_000L, "c", 3_000L, "d", 70L);

        locks.requireCapacity(tables, 3_400);
        assertThatThrownBy(() -> locks.requireCapacity(tables, 3_401)).hasMessageContaining("2999 free entries");
        assertThatThrownBy(() -> locks.requireCapacity(Map.of("app", 100_000L), 0))
                .hasMessageContaining("max_locks_per_transaction to 1250");
        assertThat(locks.jobs(tables, 8)).isEqualTo(2);
        assertThat(locks.jobs(Map.of("a", 70L), 8)).isEqualTo(8);
    }

    @Test
    void postgreSql19NeedsTwiceTheLocks() {
        var locks = new UpgradeLockTable(64, 100);

        assertThat(locks.locksForRestore(18)).isEqualTo(160);
        assertThat(locks.locksForRestore(19)).isEqualTo(320);
        assertThat(locks.note(15, 19).orElseThrow()).contains("max_locks_per_transaction = 128");
        assertThat(locks.note(15, 18)).isEmpty();
        assertThat(locks.note(19, 20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "psql:schema.sql:9: ERROR:  invalid option \"x\"\nLINE 1: OPTIONS (secret 'hush')",
                "ERROR:  invalid value for parameter \"app.key\": \"hush\"",
                "ERROR:  invalid input syntax for type integer: \"a\" hush\nERROR:  hush\"",
                "pg_restore: error: could not execute query: ERROR:  invalid connection string syntax: missing \"=\" after \"hush\"",
                "ERROR:  invalid server postgres://app:hush@db password=hush",
                "pg_dump: invalid statement PASSWORD 'hush'"
            })
    void anErrorQuotesNoValue(String error) {
        assertThat(UpgradeErrors.ofProgram(error)).contains("invalid").doesNotContain("hush");
    }

    @Test
    void anErrorNamesObjects() {
        var error = "ERROR:  column \"a\" of relation \"b\" does not exist";

        assertThat(UpgradeErrors.ofProgram("NOTICE:  other\n" + error)).isEqualToNormalizingWhitespace(error);
    }

    @Test
    void onlyTheEndOfAProgramsOutputIsKeptHoweverLongItsLines() {
        var words = List.of("sh", "-c", "seq 200000; head -c 3000000 /dev/zero; echo; echo end");

        assertThat(new ProgramRunner(OsAccount.ofThisProcess(), Path.of("/"))
                        .withShortOutput()
                        .run(words, LocalServers.LIMIT))
                .isInstanceOfSatisfying(
                        ProgramRunner.Result.Exited.class,
                        exited -> assertThat(exited.output())
                                .hasSizeLessThan(1 << 20)
                                .endsWith("\nend"));
    }

    @Test
    void anArchiveThatBothVersionsWouldShareIsRefused() throws IOException {
        try (var herd = LocalServers.of(1)) {
            var archiving = archiving(herd.member(1));
            for (var harmless : List.of("", "/bin/true", "cp %p /a/$(cat PG_VERSION)/%f")) {
                assertThat(archiving.problems(Map.of("archive_mode", "on", "archive_command", harmless)))
                        .isEmpty();
            }
            assertThat(archiving.problems(Map.of("archive_command", "cp %p /a")))
                    .isEmpty();
            var inherited = Files.createDirectories(
                            InheritedConfiguration.directory(herd.member(1).home()))
                    .resolve("settings.conf");
            Files.writeString(inherited, "restore_command = 'get hush %f %p'\narchive_cleanup_command = 'clean %r'\n");

            assertThat(archiving.problems(
                            Map.of("archive_mode", "always", "archive_command", "put hush %p", "archive_library", "x")))
                    .hasSize(4)
                    .asString()
                    .contains("delete its line from " + inherited)
                    .doesNotContain("hush");
        }
    }

    @Test
    void archivingTheLastWalHasADeadline() throws IOException {
        try (var herd = LocalServers.of(1)) {
            var home = herd.member(1).home();
            var status = Files.createDirectories(home.data().resolve("pg_wal/archive_status"));
            Files.createFile(status.resolveSibling("00000002.history"));
            var ready = Files.createFile(status.resolve("00000002.history.ready"));

            assertThatThrownBy(() -> archiving(herd.member(1))
                            .archiveRest("exec sleep 600", home.directory().resolve("script"), Duration.ofMillis(100)))
                    .hasMessageContaining("00000002.history did not end within");
            assertThat(ready).exists();
        }
    }

    private static UpgradeWalArchiving archiving(LocalServers.Animal member) {
        return new UpgradeWalArchiving(
                member.home(),
                member.settings(),
                OsAccount.ofThisProcess(),
                new Waiting(Ticker.system(), Pause.real()));
    }
}
