package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.lab.LabHost;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The operations of a cluster of two that declares no {@code pg_rpo}, with a client on port 5433. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class TwoInstancesSystemIT {

    @Test
    void everyOperationWorksWithoutForce() throws Exception {
        try (var cluster = new UpgradeLab(15, List.of(), 2)) {
            try {
                cluster.declare(" +pg_rpo: 0\n", "");
                cluster.fill(1);
                restartsAndFailsOverToANamedCandidate(cluster);
                shrinksToOneAndGrowsAgain(cluster);
                restores(cluster);
                upgradesAndRollsBack(cluster);
                upgradesAndConfirms(cluster);
                isReleasedInAsyncMode(cluster);
            } catch (AssertionError failed) {
                throw new AssertionError("the logs are in " + cluster.lab.keepLogs(), failed);
            }
        }
    }

    private static void restartsAndFailsOverToANamedCandidate(UpgradeLab cluster) throws Exception {
        var first = cluster.primary();
        try (var writer = cluster.writer(first, "restart")) {
            cluster.succeeds("restart", name(cluster), "--rolling");
            awaitSynchronousStandby(cluster);
            cluster.succeeds("failover", name(cluster), "--candidate", first.toString());
            assertThat(cluster.primary()).isEqualTo(first);
            assertNothingFailedOrLost(cluster, writer, "restart");
        }
    }

    private static void shrinksToOneAndGrowsAgain(UpgradeLab cluster) throws Exception {
        try (var writer = cluster.writer(cluster.primary(), "members")) {
            cluster.succeeds("remove", name(cluster), standby(cluster).toString(), "--delete-data", "--yes");
            cluster.awaitWrites(writer);
            cluster.declare("pg_cluster:", "pg_cluster:");
            awaitSynchronousStandby(cluster);
            assertNothingFailedOrLost(cluster, writer, "members");
        }
    }

    private static void restores(UpgradeLab cluster) throws Exception {
        cluster.declare("pgbackrest_enabled: false", "pgbackrest_enabled: true");
        cluster.awaitHealth();
        cluster.succeeds("backup", name(cluster), "--type", "full");
        cluster.sql(
                cluster.primary(),
                "begin; insert into written (writer) values ('kept'); commit; select pg_create_restore_point('here')");
        cluster.sql(cluster.primary(), "insert into written (writer) values ('undone')");

        cluster.succeeds("restore", name(cluster), "--name", "here");

        awaitSynchronousStandby(cluster);
        assertThat(cluster.rowsOf("kept", standby(cluster))).isOne();
        assertThat(cluster.rowsOf("undone", standby(cluster))).isZero();
        // The distribution's pgBackRest may not know PostgreSQL 18.
        cluster.declare("pgbackrest_enabled: true", "pgbackrest_enabled: false");
        awaitSynchronousStandby(cluster);
    }

    private static void upgradesAndRollsBack(UpgradeLab cluster) throws Exception {
        var fallback = standby(cluster);
        upgrade(cluster, "undone upgrade");
        cluster.sql(cluster.primary(), "insert into written (writer) values ('after')");

        cluster.succeeds("upgrade", name(cluster), "--rollback", "--yes");

        assertThat(cluster.primary()).isEqualTo(fallback);
        assertThat(cluster.rowsOf("undone upgrade", fallback)).isPositive();
        assertThat(cluster.rowsOf("after", fallback)).isZero();
        awaitSynchronousStandby(cluster);
        cluster.assertIntact(cluster.lab.hosts(), 15);
    }

    private static void upgradesAndConfirms(UpgradeLab cluster) throws Exception {
        upgrade(cluster, "upgrade");
        try (var writer = cluster.writer(cluster.primary(), "confirm")) {
            cluster.succeeds("upgrade", name(cluster), "--confirm");
            awaitSynchronousStandby(cluster);
            assertNothingFailedOrLost(cluster, writer, "confirm");
        }
        cluster.assertIntact(cluster.lab.hosts(), 18);
    }

    private static void upgrade(UpgradeLab cluster, String client) throws Exception {
        try (var writer = cluster.writer(cluster.primary(), client)) {
            assertThat(cluster.succeeds("upgrade", name(cluster), "--to", "18"))
                    .contains("commits have one copy", "is upgraded to PostgreSQL 18");
            assertNothingFailedOrLost(cluster, writer, client);
        }
        assertThat(cluster.home(standby(cluster)).resolve("data/PG_VERSION")).hasContent("15");
    }

    private static void isReleasedInAsyncMode(UpgradeLab cluster) throws Exception {
        var primary = cluster.primary();
        var standby = standby(cluster);

        assertThat(cluster.succeeds("release", name(cluster), "--yes")).contains("replication becomes asynchronous");

        standby.crash();
        assertThat(cluster.sql(primary, "show synchronous_standby_names")).isEmpty();
        cluster.sql(primary, "insert into written (writer) values ('released')");
    }

    private static void awaitSynchronousStandby(UpgradeLab cluster) throws InterruptedException {
        cluster.awaitHealth();
        cluster.await(
                "a synchronous standby",
                () -> cluster.primary()
                        .ask("select sync_state from pg_stat_replication")
                        .equals(Optional.of("quorum")));
    }

    private static void assertNothingFailedOrLost(UpgradeLab cluster, CountingWriter writer, String client)
            throws Exception {
        cluster.awaitWrites(writer);
        writer.stop();
        System.out.printf(
                "longest write gap, %s: %d ms%n", client, writer.longestGap().toMillis());
        assertThat(writer.failures()).isEmpty();
        assertThat(cluster.rowsOf(client, cluster.primary())).isEqualTo(writer.acknowledged());
    }

    private static LabHost standby(UpgradeLab cluster) {
        return cluster.standbys().getFirst();
    }

    private static String name(UpgradeLab cluster) {
        return cluster.lab.cluster().value();
    }
}
