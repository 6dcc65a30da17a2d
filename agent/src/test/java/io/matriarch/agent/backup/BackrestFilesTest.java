package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackrestFilesTest {

    private static final InstanceId INSTANCE = InstanceId.parse("pg-test-2");
    private static final Path SOCKETS = Path.of("/base/sockets");

    private static final S3Spec BUCKET = new S3Spec(
            "sss.pigsty",
            Optional.of(9000),
            "us-east-1",
            "pgsql",
            true,
            "pgbackrest",
            1,
            Optional.of("/etc/pki/ca.crt"),
            true);

    private final BackrestFiles files = new BackrestFiles(Home.below(Path.of("/base"), INSTANCE, List.of()));

    private static ServerSettings settings(BackupSecrets secrets) {
        return new ServerSettings(
                INSTANCE,
                new NodeAddress("10.10.10.12"),
                ClusterSettings.defaults(),
                List.of(),
                new Secret("s3cret"),
                new Secret("s3cret"),
                new TreeMap<>(),
                secrets,
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void aRepositoryOnTheNodeIsBelowItsInstance() {
        assertThat(files.render(settings(BackupSecrets.NONE), BackupSpec.LOCAL, SOCKETS)
                        .lines())
                .contains(
                        "repo1-path=/base/pg-test-2/backup",
                        "repo1-retention-full-type=count",
                        "repo1-retention-full=2",
                        "[pg-test]")
                .noneMatch(line -> line.contains("s3"));
    }

    @Test
    void aBucketIsOpenedWithItsSecrets() {
        var secrets = new BackupSecrets(Optional.of(new Secret("S3User.Backup")), Optional.of(new Secret("a = #b")));
        var backups = new BackupSpec(Optional.empty(), 14, true)
                .with()
                .s3(Optional.of(BUCKET))
                .bundles(Optional.of(new BundleSpec(Optional.of(20L << 20), Optional.empty())))
                .cipherRevision(Optional.of(3))
                .build();
        assertThat(files.render(settings(secrets), backups, SOCKETS).lines())
                .contains(
                        "repo1-type=s3",
                        "repo1-path=/pgbackrest",
                        "repo1-s3-endpoint=sss.pigsty",
                        "repo1-s3-region=us-east-1",
                        "repo1-s3-bucket=pgsql",
                        "repo1-s3-uri-style=path",
                        "repo1-s3-key=pgbackrest",
                        "repo1-s3-key-secret=S3User.Backup",
                        "repo1-storage-port=9000",
                        "repo1-storage-ca-file=/etc/pki/ca.crt",
                        "repo1-bundle=y",
                        "repo1-bundle-limit=20971520",
                        "repo1-cipher-type=aes-256-cbc",
                        "repo1-cipher-pass=a = #b",
                        "repo1-retention-full-type=time",
                        "repo1-retention-full=14")
                .noneMatch(line -> line.startsWith("repo1-bundle-size") || line.startsWith("repo1-storage-verify-tls"));
        assertThat(files.command(settings(secrets).instance().cluster(), "info"))
                .noneMatch(word -> word.contains("S3User"));
        assertThat(files.archiveCommand(settings(secrets))).doesNotContain("S3User");
    }

    @Test
    void processesFollowTheCoresAndOnlyArchivePushIsAsynchronous() {
        assertThat(new BackrestConfiguration(
                                files.home(),
                                files.directory(),
                                settings(BackupSecrets.NONE),
                                BackupSpec.LOCAL,
                                SOCKETS,
                                12)
                        .ofAll())
                .contains(
                        "[global:backup]\nprocess-max=6\n",
                        "[global:restore]\nprocess-max=12\n",
                        "[global:archive-push]\narchive-async=y\nprocess-max=3\n")
                .containsOnlyOnce("archive-async");
    }

    @ParameterizedTest
    @CsvSource({"300, 0, 270s", "300, 1h, 270s", "300, 60, 60s", "300, 2min, 120s", "1, 0, 1s"})
    void archiveTimeoutLeavesTimeForThePush(int limitSeconds, String inherited, String expected) {
        assertThat(Configuration.archiveTimeout(Duration.ofSeconds(limitSeconds), inherited))
                .isEqualTo(expected);
    }
}
