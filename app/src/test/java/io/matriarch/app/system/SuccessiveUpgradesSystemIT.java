package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabHost;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** 14 to 15 with backups, because every pgBackRest knows both; then, with a tablespace and a WAL volume, to 17, and to 18 with a logical slot that carries over. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SuccessiveUpgradesSystemIT {

    @Test
    void backupsAndSlotsGoOnAcrossThreeUpgrades() throws Exception {
        try (var cluster = new UpgradeLab(14, List.of(14, 17))) {
            try {
                cluster.fill(1);
                withAFailingBackup(cluster);
                withBackupsAndAFallbackThatIsCloned(cluster);
                cluster.declare("pgbackrest_enabled: true", "pgbackrest_enabled: false");
                addVolumes(cluster);
                upgrade(cluster, 17);
                cluster.assertIntact(cluster.lab.hosts(), 17);
                withALogicalSlot(cluster);
                assertVolumesInUse(cluster);
            } catch (AssertionError failed) {
                throw new AssertionError("the logs are in " + cluster.lab.keepLogs(), failed);
            }
        }
    }

    private static void withAFailingBackup(UpgradeLab cluster) throws Exception {
        cluster.declare("pgbackrest_enabled: false", "pgbackrest_enabled: true");
        cluster.awaitHealth();
        cluster.succeeds("backup", cluster.lab.cluster().value(), "--type", "full");
        var primary = cluster.primary();
        allowBackups(cluster, primary, "u-w");

        var failed = cluster.upgrade("--to", "15");

        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("is upgraded to PostgreSQL 15, but the backup failed");
        allowBackups(cluster, primary, "u+w");
        assertThat(cluster.upgrade("--rollback", "--yes").exitCode()).isZero();
        cluster.awaitHealth();
        cluster.assertIntact(cluster.lab.hosts(), 14);
    }

    private static void allowBackups(UpgradeLab cluster, LabHost host, String mode) {
        var stanza = "*/backup/" + cluster.lab.cluster();
        assertThat(Programs.output(List.of(
                        "find",
                        cluster.home(host).toString(),
                        "-path",
                        stanza,
                        "-print",
                        "-exec",
                        "chmod",
                        "-R",
                        mode,
                        "{}",
                        "+")))
                .isNotEmpty();
    }

    private static void withBackupsAndAFallbackThatIsCloned(UpgradeLab cluster) throws Exception {
        var name = cluster.lab.cluster().value();
        var primary = cluster.primary();
        var fallback = cluster.standbys().getLast();

        assertThat(cluster.succeeds("upgrade", name, "--to", "15")).contains("taking a full backup");
        cluster.obstructLinking(fallback, primary);
        assertThat(cluster.succeeds("upgrade", name, "--confirm")).contains(fallback + " will be cloned instead");
        cluster.awaitHealth();
        cluster.assertIntact(cluster.lab.hosts(), 15);

        cluster.declare("pg_rpo:", "pg_version: 15\n        pg_rpo:");
        cluster.sql(
                cluster.primary(),
                "begin; insert into written (writer) values ('kept'); commit; select pg_create_restore_point('here')");
        cluster.sql(cluster.primary(), "insert into written (writer) values ('undone')");
        cluster.succeeds("restore", name, "--name", "here");
        cluster.awaitHealth();
        assertThat(cluster.sql(cluster.primary(), "select string_agg(writer, ',') from written"))
                .isEqualTo("kept");
        cluster.declare("pg_version: 15\n +", "");
    }

    /** The hosts share their paths, so each gets a location of its own for the tablespace. */
    private static void addVolumes(UpgradeLab cluster) throws Exception {
        var primary = cluster.primary();
        cluster.sql(primary, "alter role postgres set allow_in_place_tablespaces = on");
        cluster.sql(primary, "create tablespace space location ''");
        cluster.sql(primary, "alter role postgres reset all");
        var oid = cluster.sql(primary, "select oid from pg_tablespace where spcname = 'space'");
        for (var host : cluster.lab.hosts()) {
            var link = cluster.home(host).resolve("data/pg_tblspc/" + oid);
            cluster.await(
                    "the tablespace on " + host,
                    () -> host.ask("select count(*) from pg_tablespace").equals(Optional.of("3")));
            Files.createSymbolicLink(link, Files.move(link, cluster.home(host).resolve("space")));
        }
        cluster.sql(primary, "alter table filler set tablespace space");
        var volume = Files.createDirectory(cluster.home(primary).resolveSibling("wal"));
        Account.unprivileged().own(volume);
        cluster.declare("pg_rpo:", "pg_wal_dir: %s\n        pg_rpo:".formatted(volume));
    }

    private static void assertVolumesInUse(UpgradeLab cluster) throws Exception {
        var volume = cluster.home(cluster.primary()).resolveSibling("wal");
        for (var host : cluster.lab.hosts()) {
            cluster.await(
                    "the cleanup on " + host,
                    () -> cluster.leftovers(host).stream().allMatch(name -> name.contains("rolled-back")));
            assertThat(cluster.home(host).resolve("data/pg_wal").toRealPath()).startsWith(volume);
            assertThat(cluster.home(host).resolve("space").toFile().list())
                    .singleElement()
                    .asString()
                    .startsWith("PG_18_");
        }
        assertThat(volume.toFile().list((_, name) -> !name.endsWith(".reserve")))
                .hasSameSizeAs(cluster.lab.hosts());
    }

    private static void withALogicalSlot(UpgradeLab cluster) throws Exception {
        var primary = cluster.primary();
        cluster.sql(primary, "select pg_create_logical_replication_slot('feed', 'test_decoding')");
        cluster.awaitSlotCopies();
        assertThat(cluster.upgrade("--to", "18").output()).contains("the logical slot feed has no consumer");

        var consumer = cluster.start(
                primary,
                17,
                "pg_recvlogical",
                "-d",
                "live",
                "--slot=feed",
                "--start",
                "--no-loop",
                "--fsync-interval=1",
                "--file=-");
        try {
            assertThat(upgrade(cluster, 18)).doesNotContain("cannot carry over");
        } finally {
            consumer.destroy();
        }
        // Each standby restarts once more to load its copy of the slot.
        cluster.awaitSlotCopies();
        cluster.assertIntact(cluster.lab.hosts(), 18);
        cluster.sql(primary, "insert into written (writer) values ('decoded')");
        assertThat(cluster.sql(
                        primary,
                        "select data from pg_logical_slot_get_changes('feed', null, null) where data like 'table%'"))
                .contains("'decoded'");
    }

    private static String upgrade(UpgradeLab cluster, int to) throws Exception {
        cluster.awaitHealth();
        var output = cluster.succeeds(
                "upgrade", cluster.lab.cluster().value(), "--to", Integer.toString(to), "--no-fallback");
        cluster.awaitHealth();
        return output;
    }
}
