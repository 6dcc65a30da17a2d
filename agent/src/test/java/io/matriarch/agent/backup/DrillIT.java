package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.JobFixture;
import io.matriarch.agent.recovery.BackupRecovery;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Drills and branches of a real server. Each test repairs what it has damaged. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrillIT {

    private final JobFixture cluster = new JobFixture();
    private final LocalServers.Animal primary = cluster.primary;
    private final Path tablespace = primary.home().directory().resolve("tablespace");

    @BeforeAll
    void backUp() throws IOException {
        new ServerFiles(LocalServers.account()).directory(tablespace);
        primary.execute(
                "CREATE TABLESPACE fast LOCATION '%s'".formatted(tablespace),
                "CREATE TABLE hot TABLESPACE fast AS SELECT 1 AS n");
        LocalServers.assertDone(cluster.backUp(BackupType.FULL));
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void passesDespiteAPreparedTransactionAndAddsOnlyThePrimarysWalToTheRepository() throws IOException {
        primary.execute(
                "INSERT INTO hot VALUES (2)",
                "CREATE FUNCTION inner_one(int) RETURNS int IMMUTABLE RETURN $1",
                "CREATE FUNCTION unqualified(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.inner_one($1); END'",
                "CREATE INDEX ON hot (unqualified(n))",
                "CREATE OR REPLACE FUNCTION unqualified(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN inner_one($1); END'",
                "BEGIN",
                "INSERT INTO hot VALUES (4)",
                "PREPARE TRANSACTION 'in doubt'");
        var before = cluster.repository();

        var result = cluster.drill(
                false,
                "SELECT sum(n) = 3 FROM hot; ",
                "SELECT pg_tablespace_location(oid) LIKE '%.job-%' FROM pg_tablespace WHERE spcname = 'fast' -- a comment");

        primary.execute("ROLLBACK PREPARED 'in doubt'", "DROP FUNCTION unqualified CASCADE");
        assertThat(result.problem()).isEmpty();
        assertThat(result.restored().orElseThrow().bytes()).isGreaterThan(1 << 20);
        assertThat(cluster.repository())
                .containsAll(before)
                .filteredOn(file -> !before.contains(file))
                .isNotEmpty()
                .allMatch(file -> file.getFileName().toString().startsWith("00000001"));
        assertThat(primary.query("SELECT sum(n) FROM hot")).isEqualTo("3");
    }

    @Test
    void failsForACorruptIndexAndNamesEachFalseAssertion() {
        var function =
                "CREATE OR REPLACE FUNCTION shifted(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + %d; END'";
        primary.execute(function.formatted(0), "CREATE INDEX corrupt ON ledger (shifted(id))", function.formatted(1));

        var result = cluster.drill(false, "SELECT false", "SELECT true", "SELECT true FROM nowhere");
        primary.execute("DROP INDEX corrupt");

        assertThat(result.findings())
                .as("%s", result)
                .hasSize(3)
                .asString()
                .contains(
                        "postgres.public.corrupt",
                        "assertion 1 in database postgres is not true",
                        "assertion 3 in database postgres failed");
    }

    @Test
    void failsForAFlippedByteInTheBackup() throws IOException {
        var file = cluster.stored(cluster.fileOf("ledger") + ".");
        JobFixture.flipByte(file);

        var result = cluster.drill(false);
        JobFixture.flipByte(file);

        assertThat(result.problem()).contains("pgBackRest: ERROR");
    }

    @Test
    void failsForAFlippedByteInTheWalAndSoDoesARestoreToTheEnd() throws IOException {
        var segment = cluster.archiveSegment();
        var file = cluster.stored(segment + "-");
        JobFixture.flipByte(file);

        var result = cluster.drill(false);
        var restored = cluster.backups.restore(
                primary.settings(), new OperationId("latest"), RestoreSpec.to(new RecoveryTarget.EndOfWal()), _ -> {});
        JobFixture.flipByte(file);

        assertThat(result.problem()).contains(BackupRecovery.MISSED, segment);
        assertThat(restored).asString().contains(segment + " is unreadable");
    }

    @Test
    void aPointThatWasMadeDuringABackupIsReachedFromTheBackupBefore() {
        var isMade = new AtomicBoolean();
        LocalServers.assertDone(cluster.backups.take(primary.settings(), BackupType.FULL, _ -> {
            if (!isMade.getAndSet(true)) {
                primary.execute("SELECT pg_create_restore_point('during')");
            }
        }));
        var target = new RecoveryTarget.RestorePoint("during");
        var newest = cluster.backups
                .inspect(primary.settings(), true)
                .backups()
                .getLast()
                .label();
        var operation = new OperationId("during");

        assertThat(cluster.backups.restore(
                        primary.settings(),
                        operation,
                        new RestoreSpec(target, Optional.of(newest), Optional.empty(), false),
                        _ -> {}))
                .asString()
                .contains("before consistent recovery point");
        LocalServers.assertDone(
                cluster.backups.restore(primary.settings(), operation, RestoreSpec.to(target), _ -> {}));
        cluster.backups.discard(operation);
    }

    @Test
    void failsForAMissingSegment() throws IOException {
        var segment = cluster.archiveSegment();
        var file = cluster.stored(segment + "-");
        var aside = Files.move(file, primary.home().directory().resolve("aside"));

        var result = cluster.drill(false);
        Files.move(aside, file);

        assertThat(result.problem()).contains("the archive lacks " + segment);
    }

    @Test
    void failsForAWrongKey() throws IOException {
        var file = new BackrestFiles(primary.home()).configuration();
        var right = Files.readString(file);
        Files.writeString(file, right.replace("right-key", "wrong-key"));

        var result = cluster.drill(false);
        Files.writeString(file, right);

        assertThat(result.problem()).contains("cannot read the repository").doesNotContain("-key");
    }

    @Test
    void anAbortLeavesNothing() {
        cluster.until(
                new SideJob.Drill(
                        false,
                        1,
                        List.of(new DrillSpec.Assertion(new DatabaseName("postgres"), "SELECT pg_sleep(600) IS NULL"))),
                status -> status.phase().equals("assertions"));
        var processes = Processes.in(cluster.leftovers().getFirst().resolve("data"));

        cluster.dropAll();

        assertThat(cluster.leftovers()).isEmpty();
        assertThat(processes).isNotEmpty().noneMatch(Processes::isAlive);
    }

    @Test
    void aBranchHasTheDataOfItsTimeAndTheLoginsOfToday() throws SQLException {
        primary.execute(
                "CREATE ROLE app LOGIN PASSWORD 'old'",
                "CREATE ROLE gone LOGIN PASSWORD 'old'",
                "CREATE TABLE lost AS SELECT 7 AS n",
                "GRANT SELECT ON lost TO app",
                "CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION feed WITH (connect = false)",
                "SELECT pg_create_restore_point('before')",
                "DROP TABLE lost",
                "DROP ROLE gone",
                "ALTER ROLE app PASSWORD 'new'");
        cluster.archiveSegment();

        var result = cluster.until(
                        new SideJob.Branch(
                                Optional.of(RestoreSpec.to(new RecoveryTarget.RestorePoint("before"))),
                                Duration.ofHours(1),
                                Optional.empty()),
                        status -> status.result().isPresent())
                .result()
                .orElseThrow();

        assertThat(result.problem()).isEmpty();
        var url = "jdbc:postgresql://%s:%d/postgres"
                .formatted(primary.settings().address(), result.port().orElseThrow());
        try (var connection = DriverManager.getConnection(url, "app", "new");
                var row = connection
                        .createStatement()
                        .executeQuery(
                                "SELECT concat_ws(' ', n, current_setting('archive_mode'), subslotname) FROM lost, pg_subscription")) {
            assertThat(row.next() ? row.getString(1) : "").isEqualTo("7 off");
        }
        for (var role : List.of("app", "gone")) {
            assertThatThrownBy(
                            () -> DriverManager.getConnection(url, role, "old").close())
                    .hasMessageContaining(role);
        }
        cluster.dropAll();
        assertThat(cluster.leftovers()).isEmpty();
    }
}
