package io.matriarch.orchestrator.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupOptionsReaderTest {

    private static ClusterSettings settings(String... variables) {
        return Inventories.orders(variables).spec().settings();
    }

    private static BackupSpec backups(String... variables) {
        return settings(variables).sidecars().backups().orElseThrow();
    }

    private static List<String> lines(DeclaredCluster cluster, int repository) {
        return BackrestOptions.lines(
                "",
                BackrestOptions.inFile(
                        cluster.spec().settings().sidecars().backups().orElseThrow(),
                        cluster.backupSecrets(),
                        repository));
    }

    @Test
    void declaredDefaultsAreNotStored() {
        assertThat(backups(
                        "pg_archive_timeout: 300",
                        "pgbackrest_backup_standby: false",
                        "pgbackrest_options: {}",
                        "pg_drill_assertions: []"))
                .isEqualTo(backups("pgbackrest_enabled: true"));
    }

    @Test
    void readsTheTimeoutAndDrills() {
        assertThat(backups("pg_archive_timeout: 0").archiveTimeout()).isZero();
        assertThat(backups("pg_archive_timeout: 2min").archiveTimeout()).hasSeconds(120);
        assertThat(backups(
                                "pg_drill_schedule: 0 4 * * 0",
                                "pg_drill_assertions: [{ database: shop, sql: SELECT true }]")
                        .drills())
                .isEqualTo(new DrillSpec(
                        Optional.of("0 4 * * 0"),
                        List.of(new DrillSpec.Assertion(new DatabaseName("shop"), "SELECT true"))));
    }

    @Test
    void readsARoleAndASecondRepositoryWithItsSecretsApart() {
        var cluster = Inventories.orders(
                "pgbackrest_method: aws",
                "pgbackrest_second_method: google",
                "pgbackrest_repo:",
                "  aws: { type: s3, s3_endpoint: s3.example.com, s3_region: eu, s3_bucket: pgsql, s3_key_type: auto, s3_role: backup, storage_tag: [a=1, b=2] }",
                "  google: { type: gcs, gcs_bucket: copy, gcs_key: /etc/hunter2.json, cipher_type: aes-256-cbc, cipher_pass: hunter3, new_key: hunter4 }");

        assertThat(lines(cluster, 1))
                .contains(
                        "type=s3",
                        "s3-key-type=auto",
                        "s3-role=backup",
                        "path=/pgbackrest",
                        "storage-tag=a=1",
                        "storage-tag=b=2")
                .noneMatch(line -> line.contains("hunter"));
        assertThat(lines(cluster, 2))
                .contains(
                        "type=gcs",
                        "gcs-bucket=copy",
                        "gcs-key=/etc/hunter2.json",
                        "cipher-pass=hunter3",
                        "retention-full=2");
        assertThat(cluster.spec().toString()).doesNotContain("hunter");
    }

    @Test
    void thePlanNamesEachKeyThatChanges() {
        var after = settings(
                "pg_archive_timeout: 60",
                "pgbackrest_options: { compress-type: zst }",
                "pgbackrest_backup_standby: true",
                "pgbackrest_second_method: nfs",
                "pgbackrest_repo: { nfs: { path: /nfs } }",
                "pg_drill_assertions: [{ database: shop, sql: SELECT true }]");
        assertThat(SettingDifference.between(settings("pgbackrest_enabled: true"), after))
                .extracting(SettingDifference::field)
                .containsExactlyInAnyOrder(
                        "pg_archive_timeout",
                        "pgbackrest_options.compress_type",
                        "pgbackrest_backup_standby",
                        "pgbackrest_second_method",
                        "pg_drill_assertions");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pg_archive_timeout: -1 | whole seconds",
                "pg_archive_timeout: 2d | whole seconds",
                "pg_drill_schedule: 0 25 * * * | five crontab",
                "pg_drill_assertions: [{ sql: SELECT true }] | requires database",
                "pgbackrest_process_max: 0 | from 1 to 999",
                "pgbackrest_second_method: local | another place",
                "pgbackrest_second_method: tape | does not define",
                "pgbackrest_options: { compress_type: \"zst\\ncmd=x\" } | on one line",
                "pgbackrest_options: { pg1-path: /x } | Matriarch manages",
                "pgbackrest_options: { process_max: 4 } | set pgbackrest_process_max",
                "pgbackrest_options: { repo1-azure-key: hunter2 } | declare it in pgbackrest_repo",
                "pgbackrest_repo: { local: { host: backup } } | host is not supported",
                "pgbackrest_repo: { local: { type: sftp, path: /b, sftp_host: h, sftp_host_user: u, sftp_private_key_file: /k, sftp_private_key_passphrase: \"hunter2\\r\" } } | on one line"
            })
    void refuses(String variable, String rule) {
        Inventories.assertErrors(Inventories.ordersWith(variable))
                .singleElement()
                .asString()
                .contains(rule)
                .doesNotContain("hunter2");
    }
}
