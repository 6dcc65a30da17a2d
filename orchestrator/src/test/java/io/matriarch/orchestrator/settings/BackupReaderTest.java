package io.matriarch.orchestrator.settings;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertErrors;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupReaderTest {

    /** As in Pigsty's inventories. */
    private static final String[] MINIO = {
        "pgbackrest_method: minio",
        "pgbackrest_repo:",
        "  local: { path: /pg/backup, retention_full_type: count, retention_full: 2 }",
        "  minio:",
        "    type: s3",
        "    s3_endpoint: sss.pigsty",
        "    s3_region: us-east-1",
        "    s3_bucket: pgsql",
        "    s3_key: pgbackrest",
        "    s3_key_secret: S3User.Backup",
        "    s3_uri_style: path",
        "    path: /pgbackrest",
        "    storage_port: 9000",
        "    storage_ca_file: /etc/pki/ca.crt",
        "    block: y",
        "    bundle: y",
        "    bundle_limit: 20MiB",
        "    bundle_size: 128MiB",
        "    cipher_type: aes-256-cbc",
        "    cipher_pass: pgBackRest",
        "    retention_full_type: time",
        "    retention_full: 14"
    };

    private static final BackupSpec NIGHTLY = BackupSpec.LOCAL.withSchedule(
            Optional.of(new BackupSchedule(List.of(new BackupSchedule.Entry("00 01 * * *", BackupType.FULL)))));

    private static BackupSpec withDefaults(BackupSpec backups) {
        return backups.withSchedule(NIGHTLY.schedule()).with(BackupOptions.NONE.withRepository(Map.of("mirror", "y")));
    }

    private static Optional<BackupSpec> backupsWith(String... lines) {
        return orders(lines).spec().settings().sidecars().backups();
    }

    @Test
    void takesBackupsWhereARepositoryIsNamed() {
        assertThat(backupsWith("pg_rpo: 0")).isEmpty();
        assertThat(backupsWith("pgbackrest_enabled: true")).contains(withDefaults(NIGHTLY));
        assertThat(backupsWith("pgbackrest_enabled: false")).isEmpty();
        assertThat(
                        backupsWith(
                                "pgbackrest_repo: { local: { path: /pg/backup, retention_full: 14, retention_full_type: time } }"))
                .contains(withDefaults(new BackupSpec(Optional.of("/pg/backup"), 14, true)));
        assertThat(backupsWith("pgbackrest_method: nfs", "pgbackrest_repo: { nfs: { path: /nfs/backup } }"))
                .contains(withDefaults(new BackupSpec(Optional.of("/nfs/backup"), 2, false)));
    }

    /** In older inventories the backups stand among all that a node does by the calendar. */
    @Test
    void takesBackupsWhereItIsSaidWhenToTakeThem() {
        for (var key : List.of("pg_crontab", "node_crontab")) {
            assertThat(backupsWith(key + ": ['00 01 * * 1 postgres /pg/bin/pg-backup full']"))
                    .hasValueSatisfying(backups -> assertThat(
                                    backups.schedule().orElseThrow().entries())
                            .containsExactly(new BackupSchedule.Entry("00 01 * * 1", BackupType.FULL)));
            assertThat(backupsWith(key + ": ['0 0 * * * root reboot']")).isEmpty();
        }
    }

    @Test
    void takesBackupsAtTheTimesOfTheCrontab() {
        var backups = backupsWith(
                        "pgbackrest_enabled: true",
                        "pg_crontab: ['00 01 * * 1 /pg/bin/pg-backup full', '00 02  * * * postgres pg-backup', '0 0 * * * /pg/bin/pg-vacuum']")
                .orElseThrow();
        assertThat(backups.schedule().orElseThrow().entries())
                .containsExactly(
                        new BackupSchedule.Entry("00 01 * * 1", BackupType.FULL),
                        new BackupSchedule.Entry("00 02 * * *", BackupType.INCR));
    }

    @Test
    void leavesTheFirstBackupToWhoeverWantsIt() {
        assertThat(backupsWith("pgbackrest_method: local").orElseThrow().takesFirstBackup())
                .isTrue();
        assertThat(backupsWith("pgbackrest_method: local", "pgbackrest_init_backup: false")
                        .orElseThrow()
                        .takesFirstBackup())
                .isFalse();
    }

    @Test
    void readsABucketAndKeepsItsSecretsApart() {
        var inventory = accepted(ordersWith(MINIO));
        var cluster = Inventories.cluster(inventory, "orders");
        var bucket = new S3Spec(
                "sss.pigsty",
                Optional.of(9000),
                "us-east-1",
                "pgsql",
                true,
                "pgbackrest",
                1,
                Optional.of("/etc/pki/ca.crt"),
                true);
        assertThat(cluster.spec().settings().sidecars().backups())
                .contains(new BackupSpec(
                                Optional.of("/pgbackrest"),
                                14,
                                true,
                                NIGHTLY.schedule(),
                                Optional.of(bucket),
                                Optional.of(new BundleSpec(Optional.of(20L << 20), Optional.of(128L << 20))),
                                Optional.of(1),
                                Optional.empty(),
                                Optional.empty())
                        .with(BackupOptions.NONE.withRepository(Map.of("block", "y"))));
        assertThat(cluster.backupSecrets())
                .isEqualTo(new BackupSecrets(
                        Optional.of(new Secret("S3User.Backup")), Optional.of(new Secret("pgBackRest"))));
        assertThat(cluster.spec().toString()).doesNotContain("S3User.Backup", "pgBackRest");
        assertNotices(inventory, Kind.ADJUSTED).isEmpty();
    }

    @Test
    void refusesARepositoryThatWouldTakeNoBackups() {
        Inventories.assertError(ordersWith("pgbackrest_method: minio"), "pgbackrest_method", "does not define");
        Inventories.assertError(
                ordersWith("pgbackrest_method: blue", "pgbackrest_repo: { blue: { type: azure } }"),
                "requires azure_account, azure_container, azure_key");
        assertThat(backupsWith("pgbackrest_method: minio", "pgbackrest_enabled: false"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "s3_endpoint: sss.pigsty         | s3_endpoint: https://sss.pigsty:9000 | .s3_endpoint: 'https://sss.pigsty:9000'",
                "s3_bucket: pgsql                | s3_bucket: /pgsql                    | .s3_bucket: '/pgsql'",
                "s3_region: us-east-1            | s3_regio: us-east-1                  | requires s3_region",
                "s3_uri_style: path              | s3_uri_style: dns                    | .s3_uri_style: 'dns'",
                "storage_port: 9000              | storage_port: 90000                  | .storage_port: '90000'",
                "storage_ca_file: /etc/pki/ca.crt | storage_ca_file: ca.crt             | .storage_ca_file: 'ca.crt'",
                "bundle_limit: 20MiB             | bundle_limit: 20 apples              | .bundle_limit: '20 apples'",
                "bundle_size: 128MiB             | bundle_size: 99999999999999T         | .bundle_size: '99999999999999T'",
                "bundle_size: 128MiB             | bundle_size: 128                     | .bundle_size: '128'",
                "cipher_type: aes-256-cbc        | cipher_type: rot13                   | .cipher_type: 'rot13'",
                "cipher_type: aes-256-cbc        | storage_verify_tls: y                | cipher_pass requires cipher_type",
                "cipher_pass: pgBackRest         | storage_verify_tls: y                | requires cipher_pass",
                "type: s3                        | type: ftp                            | type must be posix",
                "retention_full: 14              | retention_full: 0                    | .retention_full: '0'",
                "retention_full_type: time       | retention_full_type: size            | .retention_full_type: 'size'",
                "path: /pgbackrest               | path: backup                         | .path: 'backup'",
            })
    void refusesWhatNoBucketIsLike(String right, String wrong, String said) {
        var text = ordersWith(MINIO);
        assertThat(text).contains("    " + right + "\n");
        assertErrors(text.replace("    " + right + "\n", "    " + wrong + "\n"))
                .singleElement()
                .asString()
                .startsWith("herd.yml:")
                .contains("pgbackrest_repo.minio")
                .contains(said)
                .doesNotContain("S3User.Backup");
    }
}
