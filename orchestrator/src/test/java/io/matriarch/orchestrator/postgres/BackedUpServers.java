package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.backup.AsyncArchiver;
import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.TreeMap;

/** Real servers with the backups of an inventory. The first is the primary, and has a table {@code t}. */
public record BackedUpServers(LocalServers herd, StoreServers stores) implements AutoCloseable {

    public static BackedUpServers of(StoreServers stores, String... variables) {
        var declared = Inventories.orders(variables);
        var settings = ClusterSettings.defaults()
                .withPeriphery(SidecarSettings.NONE.withBackups(
                        declared.spec().settings().sidecars().backups()));
        var cluster = new BackedUpServers(
                LocalServers.of(2, "", settings, new TreeMap<>(), declared.backupSecrets()), stores);
        try {
            cluster.herd.bootstrap(1);
            stores.run(cluster.files()
                    .command(cluster.primary().settings().instance().cluster(), "stanza-create"));
            cluster.primary().execute("CREATE TABLE t (i int)");
            return cluster;
        } catch (RuntimeException | AssertionError failed) {
            cluster.herd.close();
            throw failed;
        }
    }

    public LocalServers.Animal primary() {
        return herd.member(1);
    }

    public BackrestFiles files() {
        return new BackrestFiles(primary().home());
    }

    public PostgresServer.Outcome backup(BackupType type) {
        return new Backrest(primary().home(), LocalServers.account(), Ticker.system())
                .take(primary().settings(), type, _ -> {});
    }

    public String backrest(int repository, String... words) {
        var command = new ArrayList<>(files().commandIn(repository, primary().settings(), words));
        command.add("--repo=" + repository);
        return stores.run(command);
    }

    /** Oldest first, as {@code pgbackrest info} has them. */
    public JsonNode backups(int repository) throws IOException {
        return new ObjectMapper()
                .readTree(backrest(repository, "--output=json", "info"))
                .path(0)
                .path("backup");
    }

    /** Adds a row, and returns the WAL segment that has it, closed. */
    public String commitAndSwitch() {
        primary().execute("INSERT INTO t VALUES (1)");
        return primary().query("SELECT pg_walfile_name(pg_switch_wal())");
    }

    public void awaitArchived(int repository, String... segments) {
        Eventually.asserting(LocalServers.LIMIT, () -> {
            var names = backrest(repository, "--recurse", "repo-ls", "archive");
            for (var segment : segments) {
                assertThat(names).containsPattern("(?m)" + segment + "-\\w{40}\\.\\w+$");
            }
        });
    }

    public void awaitNoBacklog() {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(primary()
                                .query("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"))
                        .isEqualTo("0"));
    }

    /** Replaces the primary's data by what the repository has, and counts the rows of {@code t}. */
    String rowsAfterRestore() {
        var operation = new OperationId("restore");
        LocalServers.assertDone(new Backrest(primary().home(), LocalServers.account(), Ticker.system())
                .restore(primary().settings(), operation, RestoreSpec.to(new RecoveryTarget.EndOfWal()), _ -> {}));
        LocalServers.assertDone(primary().server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(primary().server().takeRestored(operation));
        LocalServers.assertDone(primary().server().startPrimary());
        LocalServers.awaitState(primary(), ServerState.RUNNING);
        return primary().query("SELECT count(*) FROM t");
    }

    @Override
    public void close() throws IOException {
        primary().server().kill();
        new AsyncArchiver(primary().home()).kill();
        herd.close();
    }
}
