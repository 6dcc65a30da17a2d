package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drops, manual changes and restores as docs/inventory.md describes them, on three hosts. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class CatalogSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxcg", "10.97.67");
    private static final String LOGIN = "select rolcanlogin from pg_roles where rolname = 'clerk'";
    private static final String VERIFIER = "select rolpassword from pg_authid where rolname = 'clerk'";
    private static final String SHOP = "select oid from pg_database where datname = 'shop'";

    @Test
    void onlyAnApplyChangesTheCatalogAndADropHappensOnce() throws Exception {
        var repository = Files.createTempDirectory(Path.of("/tmp"), "matriarch-repositories-");
        Account.unprivileged().own(repository);
        try (var cluster = new OperatedLab(NET)) {
            cluster.redeclare("pg_users: [", "pg_users: [ { name: clerk, password: first-secret },");
            cluster.redeclare(
                    "pgbackrest_enabled: false", "pgbackrest_repo: { local: { path: %s/r } }".formatted(repository));
            cluster.await("the new primary's backup", () -> hasBackup(cluster));

            var shop = aRestoreBringsBackADroppedDatabaseAndSetsThePasswords(cluster);
            aFailoverKeepsARoleLockedAndAnApplyUnlocksIt(cluster);

            var from = cluster.mark();
            sql(cluster, "alter role replicator connection limit 9");
            cluster.await(
                    "the repair",
                    () -> !cluster.events(from, "catalog-repaired").isEmpty());

            assertThat(cluster.succeed("events", cluster.cluster))
                    .containsOnlyOnce("dropped database shop (OID %s)".formatted(shop))
                    .doesNotContain("-secret", "SCRAM");
            cluster.succeed("replay", cluster.cluster, "--verify");
            assertThat(sql(cluster, SHOP)).isEqualTo(shop);
        } finally {
            new WorkDirectory(repository).delete();
        }
    }

    /** Returns the OID of the database. */
    private static String aRestoreBringsBackADroppedDatabaseAndSetsThePasswords(OperatedLab cluster) throws Exception {
        sql(cluster, "create database shop");
        var shop = sql(cluster, SHOP);
        var verifier = sql(cluster, VERIFIER);
        var before = sql(cluster, "select clock_timestamp() from pg_sleep(1)");
        cluster.redeclare("first-secret", "second-secret");
        var inventory = OperatedLab.FILES.inventory();
        Files.writeString(
                inventory,
                Files.readString(inventory)
                        .replace("pg_databases: [", "pg_databases: [ { name: shop, state: absent },"));
        assertThat(cluster.succeed("apply", inventory.toString())).contains("database shop (OID %s)".formatted(shop));
        assertThat(sql(cluster, "select count(*) from pg_database where datname = 'shop'"))
                .isEqualTo("0");

        var from = cluster.mark();
        assertThat(cluster.succeed("restore", cluster.cluster, "--time", before, "--dry-run"))
                .contains("password of role clerk");
        cluster.succeed("restore", cluster.cluster, "--time", before, "--timeout", "3m");
        cluster.await(
                "the passwords", () -> !cluster.events(from, "catalog-changed").isEmpty());
        cluster.awaitHealth();
        assertThat(sql(cluster, SHOP)).isEqualTo(shop);
        assertThat(sql(cluster, VERIFIER)).isNotEqualTo(verifier);
        return shop;
    }

    private static void aFailoverKeepsARoleLockedAndAnApplyUnlocksIt(OperatedLab cluster) throws Exception {
        sql(cluster, "alter role clerk nologin");
        for (var host : cluster.standbys()) {
            cluster.await("the lock on " + host, () -> host.ask(LOGIN).equals(Optional.of("f")));
        }
        var from = cluster.mark();
        var lost = cluster.primary();
        lost.crash();
        cluster.await(
                "the failover",
                () -> !cluster.events(from, "failover-completed").isEmpty());
        lost.boot();
        cluster.awaitHealth();
        cluster.await(
                "the difference",
                () -> cluster.lab.api().cluster().rows().stream()
                        .anyMatch(row -> row.note().orElse("").contains("differs from the inventory: role clerk")));
        assertThat(sql(cluster, LOGIN)).isEqualTo("f");

        assertThat(cluster.succeed("apply", OperatedLab.FILES.inventory().toString()))
                .contains("repair role clerk");
        assertThat(sql(cluster, LOGIN)).isEqualTo("t");
    }

    private static boolean hasBackup(OperatedLab cluster) {
        var events = cluster.lab.api().events(1).events().toString();
        var since = events.substring(events.lastIndexOf("switchover-completed"));
        return since.contains("BACKUP_") && since.lastIndexOf("instance-task-completed") > since.lastIndexOf("BACKUP_");
    }

    private static String sql(OperatedLab cluster, String statement) {
        return cluster.primary().ask(statement).orElseThrow();
    }
}
