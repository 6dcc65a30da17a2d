package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * {@code matriarch upgrade --to 18} from PostgreSQL 15, with a client on port 5433. The cases share one cluster, and each but the last leaves it on
 * 15. {@code -Dupgrade.megabytes=1024} sets the size of the data. Needs root.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // made before all tests
final class MajorUpgradeSystemIT {

    private static final int MEGABYTES = Integer.getInteger("upgrade.megabytes", 2);

    private UpgradeLab cluster;
    private LabHost primary;
    private LabHost follower;
    private LabHost fallback;

    /** A case that has failed may leave a cluster in which the next would only wait. */
    private boolean unfinished;

    @BeforeAll
    void build() throws Exception {
        cluster = new UpgradeLab(15, List.of());
        unfinished = true;
        cluster.fill(MEGABYTES);
        unfinished = false;
    }

    @BeforeEach
    void awaitHealth() throws Exception {
        if (unfinished) {
            var logs = cluster.lab.keepLogs();
            assertThat(cluster.lab.isHealthy())
                    .as("an earlier case has failed; the logs are in %s", logs)
                    .isTrue();
        }
        unfinished = true;
        cluster.binaries.reset();
        cluster.awaitHealth();
        primary = cluster.primary();
        follower = cluster.standbys().getFirst();
        fallback = cluster.standbys().getLast();
    }

    @AfterAll
    void close() {
        if (cluster != null) {
            if (unfinished) {
                System.out.println("the logs are in " + cluster.lab.keepLogs());
            }
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void isRefusedWithReasonsAndWithoutARestart() throws Exception {
        var started = primary.ask("select pg_postmaster_start_time()").orElseThrow();
        assertFails(cluster.upgrade("--to", "19"), "cannot find the binaries of PostgreSQL 19");

        cluster.sql(primary, "create view gone as select checkpoints_timed from pg_stat_bgwriter");
        assertFails(cluster.upgrade("--to", "18"), "the rehearsal failed", "checkpoints_timed does not exist");
        cluster.sql(primary, "drop view gone");

        cluster.sql(primary, "select pg_create_logical_replication_slot('feed', 'pgoutput')");
        cluster.awaitSlotCopies();
        assertSucceeds(
                cluster.upgrade("--to", "18", "--dry-run", "--output", "json"),
                "slot feed (logical) cannot carry over",
                "\"status\" : \"dry-run\"",
                "\"lostSlots\" : [ \"feed (logical)\" ]");
        assertFails(cluster.upgrade("--to", "18"), "feed (logical)", "--drop-slots");
        cluster.sql(primary, "select pg_drop_replication_slot('feed')");

        var report = cluster.start(follower, 15, "psql", "-c", "select pg_sleep(600)");
        assertFails(cluster.upgrade("--to", "18", "--no-terminate"), "--no-terminate was given", "(psql, since");
        assertThat(report.isAlive()).isTrue();
        cluster.sql(follower, "select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'");

        assertThat(primary.ask("select pg_postmaster_start_time()")).contains(started);
        assertBackOn15();
    }

    @Test
    @Order(2)
    void isAbortedWhenThePrimaryDoesNotShutDown() throws Exception {
        var session = cluster.start(primary, 15, "psql", "-c", "select pg_sleep(600)");
        var backend = "select pid from pg_stat_activity where wait_event = 'PgSleep'";
        try (var writer = cluster.writer(follower, "stuck")) {
            cluster.await("the session", () -> !primary.ask(backend).orElse("").isEmpty());
            Programs.output(List.of("kill", "-STOP", primary.ask(backend).orElseThrow()));

            assertFails(cluster.upgrade("--to", "18"), "aborted");

            cluster.awaitWrites(writer);
            writer.stop();
            assertThat(cluster.rowsOf("stuck", cluster.primary())).isGreaterThanOrEqualTo(writer.acknowledged());
        } finally {
            session.destroy();
        }
        assertBackOn15();
    }

    @Test
    @Order(3)
    void isUndoneWhenPgUpgradeFailsAfterLinkingOrIsCancelled() throws Exception {
        cluster.binaries.fail("pg_upgrade");
        try (var writer = cluster.writer(follower, "undone")) {
            assertFails(cluster.upgrade("--to", "18"), "aborted", "injected failure");
            assertNothingFailedOrLost(writer, "undone");
        }
        assertBackOn15();

        unfinished = true;
        cluster.binaries.reset();
        cluster.binaries.holdPgUpgrade();
        assertSucceeds(cluster.upgrade("--to", "18", "--no-wait"), "major upgrade from PostgreSQL 15 to 18");
        cluster.await("pg_upgrade", cluster.binaries::hasUpgraded);
        try (var latecomer = new CountingWriter(cluster.service(fallback), "late")) {
            assertFails(cluster.upgrade("--rollback", "--yes"), "an operator cancelled it");
            assertNothingFailedOrLost(latecomer, "late");
        }
        assertBackOn15();
    }

    @Test
    @Order(4)
    void isUndoneInQuorumModeWhenNoStandbyCanBeLinked() throws Exception {
        try (var writer = cluster.writer(primary, "unlinked")) {
            assertThat(duringPgUpgrade(() -> cluster.obstructLinking(follower, primary)))
                    .contains("no synchronous standby could be upgraded");
            assertNothingFailedOrLost(writer, "unlinked");
        }
        assertBackOn15();
    }

    @Test
    @Order(5)
    void isUndoneOnALinkedStandbyWhenTheFallbackIsLost() throws Exception {
        try (var writer = cluster.writer(primary, "unverified")) {
            assertThat(duringPgUpgrade(fallback::crash))
                    .contains("the fallback %s could not be verified".formatted(fallback));
            assertNothingFailedOrLost(writer, "unverified");
        }
        fallback.boot();
        assertBackOn15();
    }

    @Test
    @Order(6)
    void aStandbyTakesOverOn15WhenThePrimaryIsLostDuringPgUpgrade() throws Exception {
        try (var writer = cluster.writer(fallback, "lost")) {
            assertThat(duringPgUpgrade(primary::crash)).contains(primary + " became unreachable");
            cluster.awaitWrites(writer);
            writer.stop();
            assertThat(cluster.rowsOf("lost", cluster.primary())).isGreaterThanOrEqualTo(writer.acknowledged());
        }
        primary.boot();
        assertBackOn15();
    }

    @Test
    @Order(7)
    void isUndoneAndClonesASynchronousStandbyOrAFallbackThatDiffers() throws Exception {
        for (var standby : List.of(follower, fallback)) {
            unfinished = true;
            cluster.binaries.reset();
            var file = tableFile(standby);
            var name = "differs-" + standby;
            try (var writer = cluster.writer(primary, name)) {
                var end = duringPgUpgrade(() -> {
                    cluster.await("the standby's shutdown", () -> isShutDown(standby));
                    Files.write(file, new byte[0]);
                });
                assertThat(end).contains(file.getFileName() + " has 0 blocks in use", standby + " will be cloned");
                assertNothingFailedOrLost(writer, name);
            }
            assertBackOn15();
        }
    }

    @Test
    @Order(8)
    void aStandbyTakesOverOn15WhenALinkedFileOfThePrimaryIsWritten() throws Exception {
        var table = cluster.sql(primary, "select pg_relation_filepath('filler')");
        try (var writer = cluster.writer(fallback, "overwritten")) {
            var end = duringPgUpgrade(() -> {
                var fresh = cluster.leftovers(primary).stream()
                        .filter(name -> name.contains("-new-"))
                        .findFirst()
                        .orElseThrow();
                Files.write(
                        cluster.home(primary).resolve(fresh).resolve(table), new byte[8192], StandardOpenOption.WRITE);
            });
            assertThat(end).contains("written after pg_upgrade had linked them: " + table, follower + " is primary");
            cluster.awaitWrites(writer);
            writer.stop();
            assertThat(cluster.rowsOf("overwritten", follower)).isGreaterThanOrEqualTo(writer.acknowledged());
        }
        assertBackOn15();
    }

    @Test
    @Order(9)
    void isRolledBackWhenTheNewVersionDoesNotStart() throws Exception {
        var before = cluster.sql(primary, "select count(*) from written");
        cluster.binaries.fail("postgres");
        assertFails(cluster.upgrade("--to", "18"), "did not start on PostgreSQL 18");

        rollBack();
        assertThat(cluster.sql(fallback, "select count(*) from written")).isEqualTo(before);
        assertBackOn15();
    }

    @Test
    @Order(10)
    void upgradesInQuorumModeAndRollsBack() throws Exception {
        upgradeUnderLoad("quorum");
        cluster.sql(primary, "insert into written (writer) values ('after')");
        var next = cluster.nextEvent();
        assertSucceeds(cluster.upgrade("--rollback", "--dry-run"), "dry run: ", "rolling back to " + fallback);
        assertSucceeds(cluster.upgrade("--confirm", "--dry-run"), "dry run: ", "upgrading the fallback " + fallback);
        assertThat(cluster.hasEvent(next, "major-upgrade")).isFalse();

        rollBack();
        assertThat(cluster.rowsOf("quorum", fallback)).isPositive();
        assertThat(cluster.rowsOf("after", fallback)).isZero();
        assertThat(cluster.leftovers(primary)).anyMatch(name -> name.contains("rolled-back"));
        assertBackOn15();
    }

    @Test
    @Order(11)
    void goesOnInAsyncModeWithoutAStandbyAndAfterAKillOfTheOrchestrator() throws Exception {
        cluster.declare("pg_rpo: \\d+", "pg_rpo: 1048576");
        cluster.binaries.fail("vacuumdb");
        cluster.sql(primary, """
                create function refuse() returns event_trigger language plpgsql as $$begin raise 'injected failure'; end$$;
                create event trigger refuse on ddl_command_start when tag in ('ALTER EXTENSION') execute function refuse()""");
        var from = cluster.nextEvent();
        try (var writer = cluster.writer(primary, "resumed")) {
            var end = duringPgUpgrade(() -> {
                cluster.obstructLinking(follower, primary);
                cluster.lab.orchestrator().kill();
                cluster.lab.orchestrator().start();
            });
            assertThat(end).contains("is upgraded to PostgreSQL 18, but ANALYZE failed");
            assertNothingFailedOrLost(writer, "resumed");
        }
        cluster.assertIntact(List.of(primary, follower), 18);
        assertThat(isLinked(follower)).isFalse();
        assertThat(cluster.hasEvent(from, "extension update failed: amcheck")).isTrue();
        rollBack();
        cluster.awaitHealth();
        cluster.sql(fallback, "drop function refuse cascade");
        assertBackOn15();
    }

    @Test
    @Order(12)
    void upgradesInAsyncModeFailsOverAndConfirms() throws Exception {
        cluster.declare("pg_rpo: \\d+", "pg_rpo: 1048576");
        upgradeUnderLoad("async");

        primary.crash();
        cluster.await(
                "a failover", () -> follower.ask("select pg_is_in_recovery()").equals(Optional.of("f")));
        primary.boot();
        cluster.assertIntact(List.of(primary, follower), 18);

        var file = relationFile(fallback);
        assertSucceeds(cluster.upgrade("--confirm"), "linking on %s completed".formatted(fallback), "is confirmed");
        cluster.awaitHealth();
        cluster.assertIntact(cluster.lab.hosts(), 18);
        assertThat(relationFile(fallback))
                .as("the inode of a table on the fallback")
                .isEqualTo(file);
        assertCleanedUp();
        cluster.declare("pg_rpo:", "pg_version: 18\n        pg_rpo:");
        cluster.succeeds("replay", cluster.lab.cluster().value(), "--verify");
        unfinished = false;
    }

    private void upgradeUnderLoad(String mode) throws Exception {
        var size = cluster.sql(primary, "select pg_size_pretty(pg_database_size('live'))");
        try (var writer = cluster.writer(follower, mode)) {
            assertSucceeds(cluster.upgrade("--to", "18"), "is upgraded to PostgreSQL 18", "updated amcheck in live");
            assertNothingFailedOrLost(writer, mode);
            System.out.printf(
                    "longest write gap, %s mode, %s: %d ms%n",
                    mode, size, writer.longestGap().toMillis());
        }
        cluster.assertIntact(List.of(primary, follower), 18);
        assertThat(isLinked(follower)).isTrue();
        assertThat(cluster.sql(primary, "select count(*) from pg_stats where tablename = 'filler'"))
                .isEqualTo("2");
        assertThat(cluster.home(fallback).resolve("data/PG_VERSION")).hasContent("15");
        assertThat(fallback.ask("select 1")).isEmpty();
        assertThat(cluster.succeeds("list", cluster.lab.cluster().value())).contains("kept stopped by a major upgrade");
    }

    private void rollBack() throws Exception {
        assertSucceeds(cluster.upgrade("--rollback", "--yes"), "rolled back");
        assertThat(cluster.primary()).isEqualTo(fallback);
    }

    @FunctionalInterface
    private interface Fault {
        void inject() throws Exception;
    }

    /** Returns the summary of the upgrade's end. */
    private String duringPgUpgrade(Fault fault) throws Exception {
        var from = cluster.nextEvent();
        cluster.binaries.holdPgUpgrade();
        assertSucceeds(cluster.upgrade("--to", "18", "--no-wait"), fallback + " as the fallback");
        cluster.await("pg_upgrade", cluster.binaries::hasUpgraded);
        fault.inject();
        cluster.binaries.resume();
        var end = cluster.awaitEnd(from).toString();
        System.out.println(end);
        return end;
    }

    private boolean isShutDown(LabHost standby) {
        return Programs.output(List.of(
                        "env",
                        "LC_ALL=C",
                        cluster.binaries.bin(15).resolve("pg_controldata").toString(),
                        cluster.home(standby).resolve("data").toString()))
                .contains("shut down in recovery");
    }

    private Path tableFile(LabHost host) throws Exception {
        return cluster.home(host)
                .resolve("data")
                .resolve(cluster.sql(cluster.primary(), "select pg_relation_filepath('filler')"));
    }

    private boolean isLinked(LabHost host) throws Exception {
        return Files.getAttribute(tableFile(host), "unix:nlink").equals(2);
    }

    private Object relationFile(LabHost host) throws Exception {
        return Files.getAttribute(tableFile(host), "unix:ino");
    }

    private void assertNothingFailedOrLost(CountingWriter writer, String name) throws Exception {
        cluster.awaitWrites(writer);
        writer.stop();
        assertThat(writer.failures()).isEmpty();
        assertThat(cluster.rowsOf(name, cluster.primary())).isEqualTo(writer.acknowledged());
    }

    private void assertBackOn15() throws Exception {
        cluster.awaitHealth();
        cluster.assertIntact(cluster.lab.hosts(), 15);
        assertCleanedUp();
        unfinished = false;
    }

    private void assertCleanedUp() throws InterruptedException {
        for (var host : cluster.lab.hosts()) {
            cluster.await(
                    "the cleanup on " + host,
                    () -> cluster.leftovers(host).stream().allMatch(name -> name.contains("rolled-back")));
        }
    }

    private static void assertSucceeds(UpgradeLab.Run run, String... parts) {
        assertThat(run.output()).contains(parts);
        assertThat(run.exitCode()).as(run.output()).isZero();
    }

    private static void assertFails(UpgradeLab.Run run, String... parts) {
        assertThat(run.output()).contains(parts);
        assertThat(run.exitCode()).as(run.output()).isEqualTo(1);
    }
}
