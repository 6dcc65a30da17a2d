package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned switches and restarts of a real cluster while transactions run. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class DrainSystemIT {

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxdn", "10.97.71"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("pg-");
        lab.close();
    }

    @Test
    void aPlannedStopWaitsForTransactions() throws Exception {
        lab.build("", site.hosts());
        site.apply(site.group(
                "",
                "pg_role: replica",
                "pg_rpo: 0, pgbackrest_enabled: false, pg_parameters: { shared_buffers: 64MB, max_connections: 200 }"));
        assertThat(site.sql("create table writes (client text); grant all on writes to app"))
                .isEmpty();

        theSuccessorReadsTheHotBlocks();
        // They stay on the pooler of the second host, and are more than it has connections.
        var writers = site.writers("steady", 70);
        aTransactionIsNamedAndKeptUnlessItMayBeEnded();
        aShortTransactionEndsFirst(5433, "switchover", site.name(), "--candidate", "pg-shop-2");
        aShortTransactionEndsFirst(5436, "restart", site.name(), "pg-shop-2");
        site.hasEveryCommitOf(writers);
        aPartitionBetweenPoolersEndsTheQuery();
        site.run("replay", site.name(), "--verify");
    }

    private void theSuccessorReadsTheHotBlocks() throws InterruptedException {
        assertThat(site.sql("create table hot (n int); insert into hot select generate_series(1, 300000)"))
                .isEmpty();
        lab.await("the table", () -> site.where("count(*) = 300000 from hot").size() == 3);
        site.sql("checkpoint");
        var file = site.home(2).resolve("data").resolve(site.sql("select pg_relation_filepath('hot')"));
        var cached = "fincore -bno RES " + file;
        assertThat(lab.shell(2, "sync %1$s; dd if=%1$s iflag=nocache count=0 status=none; %2$s".formatted(file, cached))
                        .strip())
                .isEqualTo("0");

        site.run("switchover", site.name(), "--candidate", "pg-shop-2");

        assertThat(lab.shell(2, cached).strip()).isEqualTo(site.sql("select pg_relation_size('hot')"));
        assertThat(AdoptionLab.read(site.home(1).resolve("agent/agent.log")))
                .containsPattern("pg-shop-2 has read [1-9]\\d MiB");
    }

    private void aTransactionIsNamedAndKeptUnlessItMayBeEnded() throws Exception {
        site.awaitStandbys();
        try (var connection = begin(5433);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            lab.await(
                    "its name in the plan",
                    () -> site.run("switchover", site.name(), "--dry-run").contains("(export, since"));
            assertThat(site.run("restart", site.name(), "--rolling", "--dry-run"))
                    .contains("(export, since");
            var inventory = lab.files().inventory();
            lab.files().write(inventory, AdoptionLab.read(inventory).replace("64MB", "80MB"));
            assertThat(site.run("apply", inventory.toString(), "--dry-run")).contains("(export, since");

            var command = threads.submit(() -> lab.matriarch("switchover", site.name(), "--no-terminate"));
            lab.await(
                    "its name in operations",
                    () -> site.run("operations", site.name()).contains("(export, since"));
            assertThat(command.get().exitCode()).isEqualTo(1);
            assertThat(command.get().output()).containsPattern("--no-terminate was given.*export");
            assertThat(connection.isValid(5)).isTrue();

            site.awaitStandbys();
            assertThat(site.run("switchover", site.name(), "--candidate", "pg-shop-1"))
                    .contains("terminates the transactions on pg-shop-2 that outlast the drain")
                    .containsPattern("outlasted the drain: pid \\d+ \\(export")
                    .containsPattern("after a drain of 3\\d");
            assertThat(connection.isValid(5)).isFalse();
        }
    }

    /** A direct session ends with its server, so it has one transaction; a pooled one has one after the other. */
    private void aShortTransactionEndsFirst(int port, String... arguments) throws Exception {
        site.awaitStandbys();
        try (var connection = begin(port);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var sequence = lab.cluster(site.name()).sequence();
            var command = threads.submit(() -> site.run(arguments));
            lab.await("the start", () -> lab.cluster(site.name()).sequence() > sequence);
            do {
                connection.createStatement().execute("select pg_sleep(3)");
                connection.commit();
            } while (port == 5433 && !command.isDone());
            assertThat(command.get()).doesNotContain("outlasted");
        }
    }

    private void aPartitionBetweenPoolersEndsTheQuery() throws Exception {
        try (var connection = begin(6433)) {
            Namespaces.filter(
                    "mxdn-n2",
                    true,
                    List.of("INPUT", "-s", site.address(), "-p", "tcp", "--dport", "6433", "-j", "DROP"));
            // Otherwise the other pooler's reset, after its keepalives, can come first.
            Namespaces.filter(
                    "mxdn-n2",
                    true,
                    List.of("OUTPUT", "-d", site.address(), "-p", "tcp", "--sport", "6433", "-j", "DROP"));
            assertThatThrownBy(connection::commit).hasMessageContaining("query timeout");
        }
    }

    private Connection begin(int port) throws SQLException {
        var connection = site.connect(port, "prepareThreshold=0&ApplicationName=export&socketTimeout=60");
        connection.setAutoCommit(false);
        connection.createStatement().execute("insert into writes values ('export')");
        return connection;
    }
}
