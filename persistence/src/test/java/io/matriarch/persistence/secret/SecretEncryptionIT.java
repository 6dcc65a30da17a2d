package io.matriarch.persistence.secret;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.IdempotencyKeys.Attempt;
import io.matriarch.persistence.journal.JdbcIdempotencyKeys;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.KeyFile;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.persistence.secret.KeyTransfer.Outcome;
import io.matriarch.persistence.testing.TestPostgres;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecretEncryptionIT {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final String MARKER = "xq7Zk2Lw9";
    private static final Secret PASSWORD = new Secret(MARKER + " ä'");
    private static final Secret LOOKS_ENCRYPTED =
            new Secret("$matriarch$aes256gcm$0123456789abcdef$AAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAA");
    private static final String VALUES = "SELECT \"secret_value\" FROM \"matriarch_secret\"";

    private final SecureRandom random = new SecureRandom();
    private final TestPostgres postgres = TestPostgres.start();
    private final Path directory;
    private int files;

    SecretEncryptionIT(@TempDir Path directory) throws Exception {
        this.directory = directory;
    }

    @AfterAll
    void stop() throws IOException {
        postgres.close();
    }

    @Test
    void anOldH2JournalIsEncryptedAndItsFileKeepsNoClearText() throws IOException {
        var config = inClear(h2());
        var file = Path.of(config.file().orElseThrow() + ".mv.db");
        assertThat(Files.readString(file, ISO_8859_1)).contains(MARKER);

        var opened = SecretEncryption.open(config, false, random, (_, _) -> {});
        try (var database = opened.database()) {
            assertThat(Files.readString(file, ISO_8859_1)).doesNotContain(MARKER);
            assertThat(opened.store().get(CLUSTER, "postgres")).contains(PASSWORD);
            assertThat(opened.store().get(CLUSTER, "role/odd")).contains(LOOKS_ENCRYPTED);
            assertThat(opened.store().put(CLUSTER, "postgres", PASSWORD)).isEqualTo(1);
            assertThat(opened.store().getOrCreate("ca", () -> PASSWORD)).isEqualTo(PASSWORD);
            assertThat(column(database, VALUES))
                    .hasSize(3)
                    .allSatisfy(value -> assertThat(SecretTable.keyIdOf(value)).isEqualTo(opened.keyId()));
        }
        for (var secret : List.of(file, config.keyFile().path())) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
                    .isEqualTo("rw-------");
        }
        assertThat(directory).isDirectoryNotContaining("glob:**.{compact,tempFile,part}");
    }

    @Test
    void aMissingWrongOrInvalidKeyIsRefusedAndChangesNothing() throws IOException {
        var config = encrypted(h2());
        var file = config.keyFile().path();
        var key = Files.readString(file);
        var id = EncryptionKey.read(file).orElseThrow().id();

        Files.delete(file);
        assertThatThrownBy(() -> SecretEncryption.open(config, false, random, (_, _) -> {}))
                .hasMessageContainingAll(id, file + " does not exist", "nothing was changed");
        assertThat(file).doesNotExist();
        Files.writeString(file, "ab".repeat(32));
        assertThatThrownBy(() -> SecretEncryption.open(config, false, random, (_, _) -> {}))
                .hasMessageContainingAll(id, file + " holds key ");
        Files.writeString(file, "hunter2");
        assertThatThrownBy(() -> SecretEncryption.open(config, false, random, (_, _) -> {}))
                .hasMessageContaining(file + " is invalid")
                .hasMessageNotContaining("hunter2");

        Files.writeString(file, key);
        assertReadable(config);
    }

    @Test
    void aValueThatIsCopiedToAnotherRowDoesNotDecrypt() {
        var opened = SecretEncryption.open(encrypted(h2()), false, random, (_, _) -> {});
        try (var database = opened.database()) {
            column(
                    database,
                    "INSERT INTO \"matriarch_secret\" SELECT 'other', \"secret_name\", \"secret_value\", 1 FROM \"matriarch_secret\"");
            assertThatThrownBy(() -> opened.store().get(new ClusterName("other"), "postgres"))
                    .hasMessageContaining("secret postgres of other does not decrypt");
        }
    }

    @Test
    void aNewSharedJournalIsRefusedWithoutAKey() throws Exception {
        var keyless = postgresql();

        assertThatThrownBy(() -> SecretEncryption.open(keyless, false, random, (_, _) -> {}))
                .hasMessageContainingAll("needs a key", "matriarch.journal.key-file");

        var keyed = withKeyFile(keyless);
        EncryptionKey.generate(random).writeTo(keyed.keyFile().path());
        assertReadable(encrypted(keyed));
    }

    @Test
    void aSharedJournalStaysInClearUntilAllOrchestratorsHaveTheKey() throws Exception {
        var keyless = inClear(postgresql());
        var keyed = withKeyFile(keyless);
        assertThatThrownBy(() -> SecretEncryption.open(keyed, true, random, (_, _) -> {}))
                .hasMessageContainingAll("does not exist", "openssl rand");
        EncryptionKey.generate(random).writeTo(keyed.keyFile().path());

        var without = SecretEncryption.open(keyless, true, random, (_, _) -> {});
        var with = SecretEncryption.open(keyed, true, random, (_, _) -> {});
        try (var _ = without.database();
                var database = with.database()) {
            assertThat(with.isPending()).isTrue();
            with.store().put(CLUSTER, "replicator", PASSWORD);
            assertThat(without.store().get(CLUSTER, "replicator")).contains(PASSWORD);

            with.encrypt();
            assertThat(with.store().get(CLUSTER, "replicator")).contains(PASSWORD);
            assertThat(column(database, VALUES)).hasSize(3).noneMatch(value -> value.contains(MARKER));
            assertThatThrownBy(() -> without.store().get(CLUSTER, "postgres"))
                    .hasMessageContaining("which this orchestrator does not have");
        }
        assertThatThrownBy(() -> SecretEncryption.open(keyless, true, random, (_, _) -> {}))
                .hasMessageContaining("matriarch.journal.key-file");
    }

    @Test
    void aMigrationCopiesTheKeyOrReencryptsWithThatOfTheTarget() throws Exception {
        var source = encrypted(h2());
        var keyless = postgresql();
        var keyed = withKeyFile(h2());
        EncryptionKey.generate(random).writeTo(keyed.keyFile().path());

        assertThat(outcome(JournalCopy.migrate(source, keyless, transfer(source, keyless), Progress.NONE)))
                .isEqualTo(Outcome.KEY_COPIED);
        assertThat(outcome(JournalCopy.migrate(source, keyed, transfer(source, keyed), Progress.NONE)))
                .isEqualTo(Outcome.REENCRYPTED);
        assertReadable(keyless);
        assertReadable(keyed);
    }

    @Test
    void aRestoreNamesAMissingKeyAndRefusesAWrongOne() throws IOException {
        var source = encrypted(h2());
        var backup = new BackupFile(directory.resolve("journal.bak"));
        assertThat(backup.create(out -> JournalCopy.backup(source, out, Progress.NONE), false, Progress.NONE)
                        .keyId())
                .contains(EncryptionKey.read(source.keyFile().path())
                        .orElseThrow()
                        .id());
        var target = h2();
        var file = target.keyFile().path();
        var transfer = new KeyTransfer(Optional.empty(), file, random);

        EncryptionKey.generate(random).writeTo(file);
        assertThatThrownBy(() -> JournalCopy.restore(backup, target, transfer, Optional.empty(), Progress.NONE))
                .hasMessageContainingAll(file + " holds key", "--key-file", "nothing was changed");
        Files.delete(file);
        assertThat(outcome(JournalCopy.restore(backup, target, transfer, Optional.empty(), Progress.NONE)))
                .isEqualTo(Outcome.KEY_MISSING);
        Files.copy(source.keyFile().path(), file);
        assertReadable(target);
    }

    @Test
    void theFingerprintOfARequestIsNotStoredAndStillIdentifiesIt() {
        var opened = SecretEncryption.open(h2(), false, random, (_, _) -> {});
        try (var database = opened.database()) {
            var stored = new JdbcIdempotencyKeys(database.dataSource());
            var first = new Attempt("key", "digest", "1");
            assertThat(new KeyedFingerprints(stored, opened.store(), random)
                            .claim(first, Instant.EPOCH)
                            .owner())
                    .isEqualTo(first);

            var other = new KeyedFingerprints(stored, opened.store(), random);
            assertThat(other.claim(new Attempt("key", "digest", "2"), Instant.EPOCH)
                            .owner())
                    .isEqualTo(first);
            assertThat(other.claim(new Attempt("key", "another", "3"), Instant.EPOCH)
                            .owner()
                            .fingerprint())
                    .isNotIn("digest", "another");
            assertThat(column(database, "SELECT \"fingerprint\" FROM \"matriarch_request\""))
                    .singleElement()
                    .isNotEqualTo("digest");
        }
    }

    private JournalConfig h2() {
        return JournalConfig.inFile(directory.resolve("journal-" + ++files));
    }

    private JournalConfig postgresql() throws SQLException {
        var url = postgres.newDatabase();
        return new JournalConfig(
                url,
                TestPostgres.USER,
                new Secret(TestPostgres.PASSWORD),
                JournalConfig.defaultKeyFile(url, directory.resolve("data-" + ++files)));
    }

    private JournalConfig withKeyFile(JournalConfig config) {
        return new JournalConfig(
                config.url(), config.user(), config.password(), new KeyFile(directory.resolve("key-" + ++files), true));
    }

    private JournalConfig inClear(JournalConfig config) {
        try (var database = JournalDatabase.open(config)) {
            var store = new JdbcSecretStore(database.dataSource(), random);
            store.put(CLUSTER, "postgres", PASSWORD);
            store.put(CLUSTER, "role/odd", LOOKS_ENCRYPTED);
            assertThat(column(database, VALUES)).contains(PASSWORD.value());
        }
        return config;
    }

    private JournalConfig encrypted(JournalConfig config) {
        var opened = SecretEncryption.open(config, false, random, (_, _) -> {});
        try (var _ = opened.database()) {
            opened.store().put(CLUSTER, "postgres", PASSWORD);
        }
        return config;
    }

    private void assertReadable(JournalConfig config) {
        var opened = SecretEncryption.open(config, false, random, (_, _) -> {});
        try (var database = opened.database()) {
            assertThat(opened.store().get(CLUSTER, "postgres")).contains(PASSWORD);
            assertThat(column(database, VALUES)).noneMatch(value -> value.contains(MARKER));
        }
    }

    private KeyTransfer transfer(JournalConfig source, JournalConfig target) {
        return new KeyTransfer(
                Optional.of(source.keyFile().path()), target.keyFile().path(), random);
    }

    private static Outcome outcome(JournalCopy.Copied copied) {
        return copied.key().outcome();
    }

    private static List<String> column(JournalDatabase database, String sql) {
        return new Transactions(database.dataSource()).run("run a statement", connection -> {
            try (var statement = connection.createStatement()) {
                var values = new ArrayList<String>();
                if (statement.execute(sql)) {
                    var rows = statement.getResultSet();
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
                return values;
            }
        });
    }
}
