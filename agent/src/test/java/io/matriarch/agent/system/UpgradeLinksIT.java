package io.matriarch.agent.system;

import static io.matriarch.agent.postgres.UpgradingServers.TO;
import static io.matriarch.agent.postgres.UpgradingServers.bin;
import static io.matriarch.protocol.upgrade.UpgradeStep.EXTENSIONS;
import static io.matriarch.protocol.upgrade.UpgradeStep.LINK;
import static io.matriarch.protocol.upgrade.UpgradeStep.REHEARSE;
import static io.matriarch.protocol.upgrade.UpgradeStep.UNDO;
import static io.matriarch.protocol.upgrade.UpgradeStep.UPGRADE;
import static io.matriarch.protocol.upgrade.UpgradeStep.VERIFY;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.UpgradingServers;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.upgrade.StepResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby is linked only to relation files that equal the primary's. */
final class UpgradeLinksIT {

    private static final int BLOCK_BYTES = 8192;

    @ParameterizedTest
    @ValueSource(ints = {15, 17})
    void noSubscriptionWorkerOrLoginTriggerWritesDuringPgUpgrade(int from) throws IOException {
        try (var servers = new UpgradingServers(from, bin(TO), Map.of("shared_preload_libraries", "pg_prewarm"));
                var upstream = LocalServers.streaming(1)) {
            servers.build();
            var primary = servers.primary;
            var publisher = upstream.member(1);
            subscribe(primary, publisher);
            if (from >= 17) {
                writeAtLogin(primary, "true");
            }
            assertThat(servers.succeeds(primary, REHEARSE))
                    .contains("feed in the database postgres will " + (from < 17 ? "be disabled" : "keep its state"));
            servers.stop();
            publisher.execute("INSERT INTO feed SELECT generate_series(101, 5000)");
            // The background worker of pg_prewarm writes it when it exits.
            var workersFile = primary.home().data().resolve("autoprewarm.blocks");
            Files.delete(workersFile);
            var settings = UpgradingServers.control(primary).settings();

            servers.succeeds(primary, UPGRADE);
            servers.succeeds(servers.standby, LINK);

            assertThat(workersFile).doesNotExist();
            assertThat(UpgradingServers.control(servers.standby).settings()).isEqualTo(settings);
            servers.start();
            assertThat(servers.succeeds(primary, EXTENSIONS))
                    .contains(from < 17 ? "is disabled" : "has kept its state");
            if (from < 17) {
                awaitRows(primary, 100);
                primary.execute(
                        "TRUNCATE feed",
                        "ALTER SUBSCRIPTION feed ENABLE",
                        "ALTER SUBSCRIPTION feed REFRESH PUBLICATION");
            }
            awaitRows(servers.standby, 5000);
            servers.standby.execute("SELECT bt_index_check('feed_pkey', true)");
        }
    }

    @Test
    void aCloneUsesTheBinariesOfItsSourceWhateverIsDeclared() throws IOException {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            servers.herd.bootstrap(1);
            servers.succeeds(servers.primary, REHEARSE);
            LocalServers.assertDone(servers.primary.server().stop(LocalServers.LIMIT));
            servers.succeeds(servers.primary, UPGRADE);
            LocalServers.assertDone(servers.primary.server().startPrimary());
            LocalServers.awaitState(servers.primary, ServerState.RUNNING);
            LocalServers.assertDone(servers.primary.server().converge());

            servers.herd.join(2, 1);

            assertThat(servers.standby.query("SHOW server_version")).startsWith(String.valueOf(TO));
        }
    }

    @Test
    void aStandbyThatDiffersIsNotLinked() throws IOException {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            servers.build();
            var standby = servers.standby;
            var wal = standby.home().data().resolve("pg_wal");
            LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
            Files.createSymbolicLink(
                    wal, Files.move(wal, standby.home().directory().resolve("wal")));
            LocalServers.assertDone(standby.server().startStandby(servers.primary.asUpstream()));
            servers.primary.execute(
                    // FREEZE fills the visibility map, whatever the standby's feedback holds back.
                    "BEGIN; CREATE TABLE feed (id int); COPY feed FROM PROGRAM 'seq 1000' (FREEZE); COMMIT",
                    "CREATE UNLOGGED TABLE cache (id serial PRIMARY KEY)",
                    "INSERT INTO cache DEFAULT VALUES");
            var name = servers.primary.query("SELECT pg_relation_filepath('feed')");
            servers.succeeds(servers.primary, REHEARSE);
            servers.stop();
            // Sound members differ in unused pages, free space maps and orphaned files.
            var data = standby.home().data();
            Files.write(
                    servers.primary.home().data().resolve(name), new byte[3 * BLOCK_BYTES], StandardOpenOption.APPEND);
            Files.deleteIfExists(data.resolve(name + "_fsm"));
            LocalServers.account().own(Files.createFile(data.resolve(name + "000")));
            servers.succeeds(servers.primary, UPGRADE);

            var table = data.resolve(name);
            var pages = Files.readAllBytes(table);
            Files.write(table, Arrays.copyOf(pages, 4 * BLOCK_BYTES));
            assertDiffers(servers, name + " has 4 blocks in use (primary: 5)");
            Files.write(table, new byte[BLOCK_BYTES], StandardOpenOption.APPEND);
            assertDiffers(servers, name + " has 4 blocks in use (primary: 5)");
            Files.write(table, pages);
            var segment = Files.write(data.resolve(name + ".1"), pages);
            assertDiffers(servers, name + " has 10 blocks in use (primary: 5)");
            Files.delete(segment);
            for (var fork : List.of(name, name + "_vm")) {
                var aside = Files.move(data.resolve(fork), data.resolveSibling("aside"));
                assertDiffers(servers, fork + " is missing");
                Files.move(aside, data.resolve(fork));
            }
            pgChecksums("--disable", data);
            assertMismatch(servers.run(standby, LINK), "\"Data page checksum version\" as 0 (primary: 1)");
            assertThat(servers.run(standby, LINK).foundOtherFormat()).isTrue();
            assertThat(servers.succeeds(standby, VERIFY)).contains("will be cloned at --confirm");
            pgChecksums("--enable", data);

            assertThat(servers.succeeds(standby, VERIFY)).isEmpty();
            servers.succeeds(standby, LINK);
            servers.start();
            LocalServers.assertDone(standby.server().promote(LocalServers.LIMIT));
            awaitRows(standby, 1000);
            assertThat(wal.toRealPath())
                    .as("an operator's link")
                    .hasParent(standby.home().directory());
            assertThat(standby.query("INSERT INTO cache DEFAULT VALUES RETURNING id"))
                    .isEqualTo("1");
        }
    }

    @Test
    void aWriteThatIsNotPreventedFailsTheUpgrade(@TempDir Path directory) throws IOException {
        try (var servers = new UpgradingServers(17, withLoginTriggers(directory), Map.of())) {
            servers.build();
            var primary = servers.primary;
            writeAtLogin(primary, "version() LIKE 'PostgreSQL 17%'");
            servers.succeeds(primary, REHEARSE);
            servers.stop();

            assertThat(servers.run(primary, UPGRADE).failure().orElseThrow())
                    .contains("a transaction wrote to the old server");
            servers.succeeds(primary, UNDO);
            servers.start();
            var count = "SELECT count(*) FROM logins";
            assertThat(servers.standby.query(count))
                    .isEqualTo(primary.query(count))
                    .isNotEqualTo("0");

            primary.execute("DROP FUNCTION on_login CASCADE", "DROP TABLE logins");
            writeAtLogin(primary, "version() LIKE 'PostgreSQL 18%'");
            var written = "written after pg_upgrade had linked them: "
                    + primary.query("SELECT pg_relation_filepath('logins')");
            servers.succeeds(primary, REHEARSE);
            servers.stop();

            assertThat(servers.run(primary, UPGRADE).failure().orElseThrow()).contains(written);
            assertMismatch(servers.run(primary, UNDO), written);
        }
    }

    @Test
    void anUndoPutsTheOldDirectoryBackAlthoughItsListOfFilesIsEmpty() throws IOException {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            servers.build();
            var data = servers.primary.home().data();
            servers.succeeds(servers.primary, REHEARSE);
            servers.stop();
            servers.succeeds(servers.primary, UPGRADE);
            try (var lists = Files.find(data.getParent(), 3, (file, _) -> file.endsWith("relation-files"))) {
                Files.writeString(lists.findFirst().orElseThrow(), "");
            }

            assertMismatch(servers.run(servers.primary, UNDO), "could not be checked");
            assertThat(data.resolve("PG_VERSION")).hasContent("15");
            assertMismatch(servers.run(servers.primary, UNDO), "could not be checked");
        }
    }

    private static void subscribe(LocalServers.Animal subscriber, LocalServers.Animal publisher) {
        var table = "CREATE TABLE feed (id int PRIMARY KEY)";
        publisher.execute(
                table, "INSERT INTO feed SELECT generate_series(1, 100)", "CREATE PUBLICATION feed FOR TABLE feed");
        subscriber.execute(
                table,
                "CREATE EXTENSION amcheck",
                "CREATE SUBSCRIPTION feed CONNECTION 'host=%s port=%s user=postgres' PUBLICATION feed"
                        .formatted(
                                publisher.home().sockets(),
                                publisher.settings().cluster().port()));
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(subscriber.query("SELECT srsubstate FROM pg_subscription_rel"))
                        .isEqualTo("r"));
    }

    /** On the servers that pg_upgrade starts. */
    private static void writeAtLogin(LocalServers.Animal server, String condition) {
        server.execute(
                "CREATE TABLE logins (at timestamptz)",
                """
                CREATE FUNCTION on_login() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN
                    IF current_setting('listen_addresses') = '' AND %s THEN INSERT INTO public.logins VALUES (now()); END IF;
                END$$""".formatted(condition),
                "CREATE EVENT TRIGGER on_login ON login EXECUTE FUNCTION on_login()");
    }

    /** The new version, with a pg_upgrade that does not get the options that turn event triggers off. */
    private static Path withLoginTriggers(Path directory) throws IOException {
        var executable = PosixFilePermissions.fromString("rwxr-xr-x");
        Files.setPosixFilePermissions(directory, executable);
        try (var programs = Files.newDirectoryStream(bin(TO))) {
            for (var program : programs) {
                var own = directory.resolve(program.getFileName());
                if (program.endsWith("pg_upgrade")) {
                    Files.writeString(own, "#!/bin/sh\nPGOPTIONS= exec '%s' \"$@\"\n".formatted(program));
                    Files.setPosixFilePermissions(own, executable);
                } else if (program.getFileName().toString().matches("pg_.*|postgres|psql|initdb|vacuumdb")) {
                    Files.createSymbolicLink(own, program);
                }
            }
        }
        return directory;
    }

    private static void pgChecksums(String action, Path data) throws IOException {
        var words = List.of(bin(15).resolve("pg_checksums").toString(), action, "--no-sync", data.toString());
        assertThat(new ProgramRunner(LocalServers.account(), Path.of("/")).run(words, LocalServers.LIMIT))
                .isInstanceOfSatisfying(
                        ProgramRunner.Result.Exited.class,
                        exited -> assertThat(exited.code()).as(exited.errors()).isZero());
    }

    private static void awaitRows(LocalServers.Animal server, int rows) {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(server.query("SELECT count(*) FROM feed")).isEqualTo(Integer.toString(rows)));
    }

    private static void assertDiffers(UpgradingServers servers, String difference) {
        assertMismatch(servers.run(servers.standby, VERIFY), difference);
        assertMismatch(servers.run(servers.standby, LINK), difference);
    }

    private static void assertMismatch(StepResult result, String difference) {
        assertThat(result.foundMismatch()).as("%s", result).isTrue();
        assertThat(result.failure().orElseThrow()).contains(difference);
    }
}
