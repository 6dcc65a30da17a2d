package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.orchestrator.backup.RepositoryCheck;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.ssh.LocalRepositoryHosts;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.backup.BackrestVersion;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.wal.Destruction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** From an inventory to a restore, against real servers; and what {@code apply} says of repositories that cannot be used. */
final class RemoteStoresIT {
    private final StoreServers stores = new StoreServers();

    RemoteStoresIT() throws IOException {}

    @AfterEach
    void stopStores() throws IOException {
        stores.close();
    }

    @Test
    void minio() throws Exception {
        var options = stores.minio();
        backsUpAndRestores(options, "403");
        assertThat(refusal(repository(options.replace("pgsql", "absent")))).contains("404");
        assertThat(refusal(repository(options.replaceFirst(", storage_ca_file.*", ""))))
                .contains("certificate");
        stores.signal("KILL");
        assertThat(refusal(repository(options))).contains("localhost");
    }

    @Test
    void azurite() throws Exception {
        backsUpAndRestores(stores.azurite(), "403");
    }

    @Test
    void sftp() throws Exception {
        var options = stores.sshd();
        if (version().minor() < 48) {
            assertThat(refusal(repository(options))).contains("is too old", "2.48");
        } else {
            backsUpAndRestores(options, "authentication");
        }
    }

    @Test
    void cifsNeedsNoLinks() throws Exception {
        try (var cluster =
                BackedUpServers.of(stores, repository("type: cifs, bundle: y, path: " + stores.directory + "/share"))) {
            LocalServers.assertDone(cluster.backup(BackupType.FULL));
            assertThat(stores.sh("ls share/backup/pg-herd"))
                    .contains("backup.info")
                    .doesNotContain("latest");
        }
    }

    @Test
    void refusesAPathThatCannotBeWrittenAndValuesThatPgBackRestRefuses() throws Exception {
        stores.sh("mkdir -m 555 closed");
        assertThat(refusal(repository("path: " + stores.directory + "/closed/backups")))
                .contains("cannot write to " + stores.directory + "/closed");
        assertThat(refusal("pgbackrest_options: { compress_type: rar }")).contains("compress-type");
        assertThat(refusal("pgbackrest_options: { archive-push-queue-max: much }"))
                .contains("archive-push-queue-max");
        assertThat(refusal(repository("retention_diff: often"))).contains("retention-diff");
        assertThat(refusal(
                        "pgbackrest_options: { compress_type: zst, compress_level: 1, archive_push_queue_max: 1GiB }"))
                .isEmpty();
    }

    @Test
    void aPlanNamesTheBackupsThatPgBackRestThenExpires() throws Exception {
        var path = "path: " + stores.directory + "/kept";
        try (var cluster = BackedUpServers.of(stores, repository(path + ", retention_full: off"))) {
            for (var type : List.of(BackupType.FULL, BackupType.INCR, BackupType.FULL, BackupType.FULL)) {
                LocalServers.assertDone(cluster.backup(type));
            }
            var before = cluster.backups(1).findValuesAsText("label");

            var plan = verdict(repository(path + ", retention_full: 2")).destroys();
            cluster.backrest(1, "--repo1-retention-full=2", "expire");

            assertThat(cluster.backups(1).findValuesAsText("label")).isEqualTo(before.subList(2, 4));
            assertThat(plan)
                    .extracting(Destruction::what)
                    .containsExactly(
                            "backup %s in repo1 (with %s), after the next backup"
                                    .formatted(before.get(0), before.get(1)),
                            "backup %s in repo1, after the next full backup".formatted(before.get(2)));
        }
    }

    private void backsUpAndRestores(String store, String denial) throws Exception {
        var declared = repository(store + ", block: y, cipher_type: aes-256-cbc, cipher_pass: hunter2");
        assertThat(refusal(declared)).isEmpty();
        assertThat(refusal(declared.replace(StoreServers.SECRET, "d3Jvbmcta2V5")))
                .contains(denial)
                .doesNotContain("d3Jvbmcta2V5");
        try (var cluster = BackedUpServers.of(stores, declared)) {
            cluster.primary().execute("INSERT INTO t SELECT generate_series(1, 200000)", "VACUUM FREEZE t");
            LocalServers.assertDone(cluster.backup(BackupType.FULL));
            cluster.commitAndSwitch();
            LocalServers.assertDone(cluster.backup(BackupType.INCR));
            cluster.awaitArchived(1, cluster.commitAndSwitch());

            var incremental = cluster.backups(1).path(1);
            assertThat(incremental.at("/annotation/instance").asText()).isEqualTo("pg-herd-1");
            assertThat(incremental.at("/info/repository").has("delta-map"))
                    .isEqualTo(version().hasBlocks());
            assertThat(cluster.rowsAfterRestore()).isEqualTo("200002");
            assertThat(refusal(declared)).isEmpty();
            assertThat(refusal(declared.replace("hunter2", "hunter3"))).contains("cipher_pass");
            assertThat(refusal(repository(store))).contains("cipher_pass");
            assertThat(cluster.backrest(1, "repo-ls").lines()).containsExactly("archive", "backup");
            assertThat(stores.sh(
                            "cat %s/*.log".formatted(cluster.primary().home().logs())))
                    .contains("backup command begin")
                    .doesNotContain(StoreServers.SECRET, "hunter2");
        }
    }

    private BackrestVersion version() {
        return BackrestVersion.parse(stores.sh("pgbackrest version")).orElseThrow();
    }

    private static String repository(String options) {
        return "pgbackrest_repo: { local: { %s } }".formatted(options);
    }

    private String refusal(String variable) throws IOException, InterruptedException {
        return verdict(variable).errors().stream().map(InventoryError::rule).collect(Collectors.joining());
    }

    private RepositoryCheck.Verdict verdict(String variable) throws IOException, InterruptedException {
        var declared = Inventories.orders(variable);
        var check = new RepositoryCheck(
                declared.spec(),
                declared.spec().settings().sidecars().backups().orElseThrow(),
                declared.backupSecrets(),
                Optional.empty(),
                List.of());
        return new LocalRepositoryHosts(LocalServers.account(), stores.directory).judge(check);
    }
}
