package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.LabHost;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores, drills, branches and checks as docs/backups.md gives them, on three hosts. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init") // made first in each test
final class BackupsSystemIT {

    private static final String NAME = "pg-live";

    private UpgradeLab cluster;
    private Path repositories;

    @AfterEach
    void close() throws Exception {
        try (var open = cluster) {
            open.matriarch("events", NAME);
            open.matriarch("list", NAME);
            System.out.println("logs: " + open.lab.keepLogs());
        }
        new WorkDirectory(repositories).delete();
    }

    @Test
    void aDroppedTableComesBackFromABranchAndDrillsCleanUpAfterACrash() throws Exception {
        start(15);
        cluster.sql(cluster.primary(), "set role live; create table orders as select generate_series(1, 100) as id");
        var before = step(1);
        cluster.sql(cluster.primary(), "drop table orders");
        step(2);

        var branch = cluster.succeeds("branch", "create", NAME, "--at", before, "--ttl", "1h")
                .lines()
                .toList()
                .getLast();
        var host = cluster.standbys().stream()
                .filter(standby -> branch.contains(standby.address() + ":"))
                .findFirst()
                .orElseThrow();
        var production = "postgresql://" + cluster.primary().address();
        var login = "/live?user=%1$s&password=%1$s".formatted(cluster.lab.login());
        host.run(List.of(
                "bash",
                "-ec",
                "pg_dump -t orders '%s' | psql -X -1 -v ON_ERROR_STOP=1 '%s'"
                        .formatted(branch + login, production + login)));
        assertThat(cluster.sql(cluster.primary(), "select count(*), (select max(n) from steps) from orders"))
                .isEqualTo("100|2");

        var from = cluster.nextEvent();
        cluster.succeeds("drill", NAME, "--instance", host.toString(), "--no-wait");
        cluster.await(
                "the drill's copy",
                () -> copies(host).size() == 2
                        && copies(host).stream().allMatch(copy -> Files.exists(copy.resolve("data"))));
        host.crash();
        host.boot();
        cluster.await(
                "the cleanup",
                () -> cluster.hasEvent(from, "job-ended") && copies(host).size() == 1);
        assertThat(cluster.succeeds("branch", "list")).contains(branch);
        cluster.awaitHealth();
        // It refuses logins until it has read the roles from the member, which has only just started.
        cluster.await(
                "logins on the branch",
                () -> host.run(List.of("sh", "-c", "psql -XAtc 'select 1' \"$0\" || true", branch + login))
                        .strip()
                        .equals("1"));
        assertThat(host.run(List.of("psql", "-XAtc", "select max(n) from steps", branch + login))
                        .strip())
                .isEqualTo("1");
        cluster.succeeds("branch", "drop", NAME);
        cluster.await("the end of the branch", () -> copies(host).isEmpty());

        assertThat(cluster.succeeds("drill", NAME, "--dry-run")).contains("1 assertions");
        assertThat(cluster.succeeds("drill", NAME)).contains("passed", "replayed");
        assertThat(cluster.succeeds("risk", NAME)).contains("last passed drill").doesNotContain("drill-failed");
        cluster.sql(cluster.primary(), "truncate steps");
        assertThat(cluster.matriarch("drill", NAME).exitCode()).isOne();
        assertThat(cluster.succeeds("risk", NAME)).contains("drill-failed", "assertion 1");
        aCheckFindsADamagedPageAndAReinitRepairsIt(host);
        cluster.succeeds("replay", NAME, "--verify");
    }

    private void aCheckFindsADamagedPageAndAReinitRepairsIt(LabHost host) throws Exception {
        var path = cluster.sql(host, "select pg_relation_filepath('filler')");
        try (var file = new RandomAccessFile(
                cluster.home(host).resolve("data").resolve(path).toFile(), "rw")) {
            file.seek(3 * 8192 + 5000);
            file.writeBytes("damaged");
        }

        var check = cluster.matriarch("check", NAME);

        assertThat(check.exitCode()).isOne();
        assertThat(check.output())
                .contains(
                        "check on %s failed".formatted(host),
                        "live.public.filler",
                        "check on %s passed".formatted(cluster.primary()));
        assertThat(cluster.succeeds("risk", NAME)).contains("page-damage");
        var from = cluster.nextEvent();
        cluster.succeeds("reinit", NAME, host.toString());
        cluster.await("the repair", () -> cluster.hasEvent(from, "page-damage-changed"));
        assertThat(cluster.succeeds("risk", NAME)).doesNotContain("page-damage");
    }

    /** From 14 to 15, because Debian 12's pgBackRest knows no later version. */
    @Test
    void aRestoreFindsItsWayAfterASwitchoverARestoreAnotherRepositoryAndAnUpgrade() throws Exception {
        start(14);
        var first = step(1);
        var second = step(2);
        cluster.succeeds("switchover", NAME);
        var third = step(3);
        awaitBackups();

        assertThat(cluster.succeeds("restore", NAME, "--time", first, "--dry-run"))
                .contains("Host      " + cluster.primary(), "Timeline", "destroys:", "every commit after", "Expected");
        restore(first, "1", 14);
        restore(third, "1,2,3", 14);

        var from = cluster.nextEvent();
        cluster.declare("/first", "/second");
        cluster.await("a backup in the new repository", () -> cluster.hasEvent(from, "instance-task-completed"));
        cluster.succeeds("upgrade", NAME, "--to", "15", "--no-fallback");
        var fourth = step(4);
        assertThat(cluster.succeeds("backups", NAME)).contains("former-", "RESTORABLE FROM");
        assertThat(cluster.matriarch("restore", NAME, "--time", "2020-01-01 00:00:00+00")
                        .output())
                .contains("no backup from before");

        restore(second, "1,2", 14);
        restore(fourth, "1,2,3,4", 15);
        cluster.succeeds("drill", NAME);
        cluster.succeeds("replay", NAME, "--verify");
    }

    private void start(int major) throws Exception {
        repositories = Files.createTempDirectory(Path.of("/tmp"), "matriarch-repositories-");
        Account.unprivileged().own(repositories);
        cluster = new UpgradeLab(major, List.of(14));
        cluster.fill(1);
        cluster.sql(cluster.primary(), "set role live; create table steps (n int)");
        cluster.declare(
                "( *)pgbackrest_enabled: false",
                "$1pgbackrest_repo: { local: { path: %s/first, bundle: y, retention_full: 9 } }\n$1pg_drill_assertions: [{ database: live, sql: 'select count(*) > 0 from steps' }]"
                        .formatted(repositories));
        awaitBackups();
    }

    /** A new primary takes a backup by itself, and a restore is refused during one. */
    private void awaitBackups() throws InterruptedException {
        cluster.await("the new primary's backup", () -> {
            var events = cluster.lab.api().events(1).events().toString();
            var since = events.substring(
                    Math.max(events.lastIndexOf("switchover-completed"), events.lastIndexOf("failover-completed")));
            return since.contains("BACKUP_")
                    && since.lastIndexOf("instance-task-completed") > since.lastIndexOf("BACKUP_");
        });
        cluster.awaitHealth();
    }

    /** Returns a time after its commit. */
    private String step(int number) throws Exception {
        cluster.sql(cluster.primary(), "insert into steps values (%d)".formatted(number));
        return cluster.sql(cluster.primary(), "select clock_timestamp() from pg_sleep(1)");
    }

    private void restore(String time, String steps, int major) throws Exception {
        cluster.succeeds("restore", NAME, "--time", time, "--timeout", "3m");
        awaitBackups();
        cluster.assertIntact(cluster.lab.hosts(), major);
        for (var host : cluster.lab.hosts()) {
            assertThat(cluster.sql(host, "select string_agg(n::text, ',' order by n) from steps"))
                    .isEqualTo(steps);
        }
    }

    private List<Path> copies(LabHost host) {
        try (var entries = Files.list(cluster.home(host))) {
            return entries.filter(entry -> entry.toString().contains("data.job-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
