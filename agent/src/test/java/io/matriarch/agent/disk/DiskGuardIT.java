package io.matriarch.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.server.LocalPostgres;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.disk.DiskState;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.disk.DiskStep.Stage;
import io.matriarch.protocol.report.PostgresReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One server with data, WAL and a tablespace on three file systems of 300 MB. Mounting them needs root. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class DiskGuardIT {

    private static final List<String> DISKS = List.of("data", "wal", "space");
    private static final String OVERRIDE = "SET default_transaction_read_only = off";
    private static final String INSERT = "INSERT INTO t VALUES (1)";

    private final Path root;
    private final LocalServers herd = LocalServers.of(1);
    private final LocalServers.Animal member;
    private LocalPostgres agent;

    DiskGuardIT(@TempDir Path root) throws Exception {
        this.root = Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (var name : DISKS) {
            var disk = Files.createDirectory(root.resolve(name));
            assertThat(run("mount", "-ttmpfs", "-omode=700,size=300m", "volume", disk.toString()))
                    .isEmpty();
            LocalServers.account().own(disk);
        }
        member = herd.declare(
                1, Map.of("pg_data", root + "/data", "pg_wal_dir", root + "/wal", "pg_disk_full_read_only", "true"));
        agent = member.server();
    }

    @BeforeEach
    void start() {
        agent.guardDisks();
        herd.bootstrap(1);
        member.execute("CREATE TABLE t (n int)");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(root.resolve("wal/pg-herd-1.reserve")).exists());
    }

    @AfterEach
    void remove() throws Exception {
        agent.close();
        member.server().releaseDisks();
        herd.close();
        for (var name : DISKS) {
            run("umount", "-l", root.resolve(name).toString());
        }
    }

    @Test
    void writersAreStoppedWhileReadersAndTheOperatorGoOn() throws Exception {
        member.execute("CREATE TABLESPACE space LOCATION '%s/space'".formatted(root));
        try (var open = member.superuser();
                var reader = member.superuser();
                var overriding = member.superuser()) {
            execute(open, "BEGIN; " + INSERT);
            execute(reader, "BEGIN; SELECT * FROM t");
            leave("space", 30);
            assertThat(await(Stage.WRITES_REFUSED)).contains("the tablespace", "other files");
            awaitEnd(open);
            execute(reader, "SELECT * FROM t; COMMIT");
            assertThatThrownBy(() -> execute(reader, INSERT)).hasMessageContaining("read-only transaction");
            LocalServers.assertDone(agent.commit());
            assertThat(agent.observe(LocalServers.LOOK).isWritable()).isTrue();
            assertThatThrownBy(() -> execute(
                            reader,
                            "SET LOCAL temp_tablespaces = space; SELECT pg_sleep(9) FROM generate_series(1, 1500000)"))
                    .hasMessageContaining("canceling statement");

            execute(overriding, OVERRIDE);
            execute(overriding, "BEGIN; " + INSERT);
            awaitEnd(overriding);
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(member.query("SELECT mode FROM pg_locks WHERE relation = 't'::regclass"))
                            .isEqualTo("ShareLock"));
            assertThatThrownBy(() -> member.execute(OVERRIDE, INSERT)).hasMessageContaining("canceling statement");
            assertThat(member.query("SELECT count(*) FROM t")).isEqualTo("0");
        }
        member.execute(OVERRIDE, "TRUNCATE t");
        member.execute(OVERRIDE, "SET application_name = 'matriarch-maintenance'", INSERT + "; SELECT pg_sleep(0.4)");

        agent.close();
        Files.delete(root.resolve("space/filler"));
        agent = member.afterAgentRestart();
        agent.guardDisks();
        await(Stage.WRITES_RESUMED);
        Eventually.asserting(LocalServers.LIMIT, () -> member.execute(INSERT));
    }

    @Test
    void aSlotGivesWayAndTheReserveCoversACheckpointAndACrashRecovery() throws Exception {
        var rotated = Files.writeString(member.home().logs().resolve("postgresql.log.1"), "on another disk");
        member.execute("SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')");
        switchWal(11);
        assertThat(await(Stage.RELEASING_SLOTS)).contains("the WAL disk", "WAL retained by replication slot forgotten");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(root.resolve("wal").toFile().getUsableSpace()).isGreaterThan(200L << 20));
        assertThat(member.query("SELECT wal_status FROM pg_replication_slots")).isEqualTo("lost");
        assertThat(rotated).exists();

        leave("wal", 0);
        await(Stage.RESERVE_RELEASED);
        member.execute("SELECT pg_switch_wal()", "CHECKPOINT");
        LocalServers.assertDone(agent.kill());
        assertThat(agent.cloneFrom(member.asUpstream(), _ -> {}))
                .isEqualTo(new PostgresServer.Outcome.Failed("not enough disk space: the WAL disk is almost full"));
        LocalServers.assertDone(agent.startPrimary());
        LocalServers.awaitState(member, PostgresReport.ServerState.RUNNING);
        assertThat(member.query("SELECT count(*) FROM t")).isEqualTo("11");
        assertThatThrownBy(() -> member.execute(INSERT)).hasMessageContaining("read-only transaction");

        agent.releaseDisks();
        Eventually.asserting(LocalServers.LIMIT, () -> member.execute(INSERT));
        assertThat(root.resolve("data/pg-herd-1.reserve")).doesNotExist();
    }

    @Test
    void consumersGetTimeToReconnectToAServerThatReturnsFull() throws Exception {
        member.execute("SELECT pg_create_physical_replication_slot('returning', true)");
        switchWal(5);
        agent.close();
        leave("wal", 30);
        var longFull = new DiskState.Episode(true, Optional.of(Instant.EPOCH), Optional.empty());
        var whileStopped = new DiskState(Map.of("WAL", longFull), false, List.of(), Map.of(), List.of());
        Files.writeString(member.home().directory().resolve("disk.json"), ProtocolJson.write(whileStopped));
        member.execute("ALTER SYSTEM SET wal_keep_size = 0", "SELECT pg_reload_conf()");

        agent = member.afterAgentRestart();
        agent.guardDisks();

        await(Stage.WRITES_REFUSED);
        assertThat(agent.observe(LocalServers.LOOK)
                        .supplies()
                        .space()
                        .orElseThrow()
                        .steps())
                .extracting(DiskStep::stage)
                .containsExactly(Stage.WRITES_REFUSED);
    }

    /** Why the guard does more than set two parameters. */
    @Test
    void postgresqlsParametersAloneStopNoWriterAndReleaseNoSlot() throws Exception {
        member.execute("SELECT pg_create_physical_replication_slot('idle', true)");
        switchWal(3);
        try (var open = member.superuser()) {
            execute(open, "BEGIN");
            member.execute(
                    "ALTER SYSTEM SET default_transaction_read_only = on",
                    "ALTER SYSTEM SET autovacuum_naptime = 1",
                    "ALTER SYSTEM SET wal_keep_size = 0",
                    "ALTER SYSTEM SET max_slot_wal_keep_size = 16",
                    "SELECT pg_reload_conf()");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(member.query("SHOW transaction_read_only")).isEqualTo("on"));
            execute(open, "INSERT INTO t SELECT generate_series(1, 2000); COMMIT");
        }
        member.execute(OVERRIDE, "DELETE FROM t");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(member.query("SELECT pg_stat_get_autovacuum_count('t'::regclass) > 0"))
                        .isEqualTo("t"));
        var target = "host=%s port=%d user=postgres password=%s target_session_attrs="
                .formatted(
                        member.home().sockets(),
                        member.settings().cluster().port(),
                        LocalServers.SUPERUSER_PASSWORD.value());
        assertThat(run("psql", "-XAtc", "SELECT 1", target + "read-write")).contains("read-only");
        assertThat(run("psql", "-XAtc", "SELECT 1", target + "primary")).isEqualTo("1");

        assertThat(member.query("SELECT wal_status FROM pg_replication_slots")).isEqualTo("unreserved");
        member.execute("CHECKPOINT");
        assertThat(member.query("SELECT wal_status FROM pg_replication_slots")).isEqualTo("lost");
    }

    private void switchWal(int segments) {
        for (var i = 0; i < segments; i++) {
            member.execute(INSERT, "SELECT pg_switch_wal()");
        }
        LocalServers.assertDone(agent.commit());
    }

    private String await(Stage stage) {
        Supplier<List<DiskStep>> steps = () -> agent.observe(LocalServers.LOOK)
                .supplies()
                .space()
                .map(DiskReport::steps)
                .orElse(List.of());
        Eventually.asserting(LocalServers.LIMIT, () -> assertThat(steps.get()).anyMatch(step -> step.stage() == stage));
        return steps.get().stream()
                .filter(step -> step.stage() == stage)
                .findFirst()
                .orElseThrow()
                .message();
    }

    private static void awaitEnd(Connection session) {
        assertThatThrownBy(() -> execute(session, "SELECT pg_sleep(9)"))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        ended -> assertThat(ended.getSQLState()).isIn("57P01", "08006"));
    }

    private void leave(String disk, long megabytes) throws Exception {
        var bytes = root.resolve(disk).toFile().getUsableSpace() - (megabytes << 20);
        assertThat(run("fallocate", "-l", Long.toString(bytes), root + "/" + disk + "/filler"))
                .isEmpty();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String run(String... command) throws Exception {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = process.inputReader().readAllAsString().strip();
        process.waitFor();
        return output;
    }
}
