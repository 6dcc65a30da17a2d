package io.matriarch.persistence.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.JdbcAuditLog;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.persistence.projection.Subscriptions;
import io.matriarch.persistence.secret.JdbcSecretStore;
import io.matriarch.persistence.secret.KeyTransfer;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.persistence.testing.RunningJournal;
import io.matriarch.persistence.testing.SampleEvents;
import io.matriarch.persistence.testing.TestPostgres;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class JournalCopyIT {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final Secret PASSWORD = new Secret("pässwörd with 'quotes'");

    private final TestPostgres postgres = TestPostgres.start();
    private final Path directory;
    private final JournalConfig original;
    private final BackupFile backup;
    private final EventLog.StateAt state;
    private int files;

    JournalCopyIT(@TempDir Path directory) throws Exception {
        this.directory = directory;
        original = empty("h2");
        backup = new BackupFile(directory.resolve("journal.bak"));
        try (var running = RunningJournal.start(original)) {
            var cluster = running.cluster(CLUSTER);
            running.record(cluster, SampleEvents.story());
            secrets(running.database).put(CLUSTER, "postgres", PASSWORD);
            var token =
                    new StoredToken(Caller.CONFIGURED, "hash", Instant.EPOCH, "root", Instant.EPOCH, Optional.empty());
            new JdbcTokenStore(running.database.dataSource())
                    .create(token, new Attribution("root", Optional.empty(), Optional.empty()));
            new JdbcAuditLog(running.database.dataSource()).export(true);
            new Subscriptions(running.database.dataSource()).register("webhook-pager", Instant.EPOCH);
            state = running.state(cluster);
            backup.create(
                    out -> JournalCopy.backup(running.database.dataSource(), out, Progress.NONE), false, Progress.NONE);
        }
    }

    @AfterAll
    void stop() throws IOException {
        postgres.close();
    }

    @Test
    void anActorContinuesAfterAMigrationToPostgresqlAndARestoreFromThereToH2() throws Exception {
        var shared = empty("postgresql");
        var migrated = JournalCopy.migrate(original, shared, keyOf(shared), Progress.NONE);
        assertThat(migrated.events()).containsExactly(Map.entry(CLUSTER, state.sequence()));
        assertThat(migrated.rows())
                .containsKeys("event_journal", "event_tag", "snapshot", "matriarch_secret", "matriarch_offset")
                .doesNotContainValue(0L);

        var file = new BackupFile(directory.resolve("shared.bak"));
        file.create(out -> JournalCopy.backup(shared, out, Progress.NONE), false, Progress.NONE);
        var single = empty("h2");
        assertThat(JournalCopy.restore(file, single, keyOf(single), Optional.empty(), Progress.NONE))
                .isEqualTo(migrated);

        for (var copy : List.of(shared, single)) {
            try (var running = RunningJournal.start(copy)) {
                var cluster = running.cluster(CLUSTER);
                assertThat(running.state(cluster)).isEqualTo(state);
                assertThat(secrets(running.database).get(CLUSTER, "postgres")).contains(PASSWORD);
                assertThat(running.record(cluster, List.of(new ClusterResumed(Instant.EPOCH))))
                        .isEqualTo(state.sequence() + 1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgresql"})
    void aRestoreRevokesTheActiveTokensAndTheAuditLogSaysSo(String kind) throws Exception {
        var journal = empty(kind);
        var beforeItExpires = Instant.EPOCH.minusSeconds(1);

        var copied = JournalCopy.restore(backup, journal, keyOf(journal), Optional.of(beforeItExpires), Progress.NONE);

        assertThat(copied.revokedTokens()).containsExactly(Caller.CONFIGURED.name());
        try (var database = JournalDatabase.open(journal)) {
            assertThat(new JdbcTokenStore(database.dataSource()).list())
                    .extracting(StoredToken::revoked)
                    .containsExactly(Optional.of(beforeItExpires));
            var audit = new ByteArrayOutputStream();
            new JdbcAuditLog(database.dataSource()).export(true).writeTo(audit);
            assertThat(audit.toString(StandardCharsets.UTF_8)).contains("token-revoked", "journal restore");
        }
    }

    /** Rows are added to the last table while the first one is read. */
    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgresql"})
    void aBackupIsOfOneMomentAndBlocksNoWriter(String kind) throws Exception {
        var journal = empty(kind);
        var before = JournalCopy.restore(backup, journal, keyOf(journal), Optional.empty(), Progress.NONE)
                .rows();
        try (var database = JournalDatabase.open(journal)) {
            var written = new AtomicLong();
            Progress writing = (_, _, _) -> {
                if (written.get() < 5) {
                    var number = written.incrementAndGet();
                    execute(
                            database,
                            "INSERT INTO \"matriarch_secret\" VALUES ('other', 'name %d', 'value', 1)"
                                    .formatted(number));
                }
            };
            var rows = new BackupFile(directory.resolve(kind + ".bak"))
                    .create(out -> JournalCopy.backup(database.dataSource(), out, writing), false, Progress.NONE)
                    .rows();

            assertThat(written).hasValue(5);
            assertThat(rows).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgresql"})
    void aJournalWithDataIsNotOverwritten(String kind) throws Exception {
        var journal = empty(kind);
        try (var database = JournalDatabase.open(journal)) {
            secrets(database).put(CLUSTER, "postgres", new Secret("mine"));
        }

        assertThatThrownBy(() -> JournalCopy.restore(backup, journal, keyOf(journal), Optional.empty(), Progress.NONE))
                .hasMessageContainingAll(journal.url(), "not empty", "matriarch_secret", "nothing was changed");

        try (var database = JournalDatabase.open(journal)) {
            assertThat(secrets(database).get(CLUSTER, "postgres")).contains(new Secret("mine"));
            assertThat(new JdbcEventLog(database.dataSource()).clusters()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgresql"})
    void aCopyThatDoesNotReplayIsRolledBack(String kind) throws Exception {
        var source = empty("h2");
        JournalCopy.restore(backup, source, keyOf(source), Optional.empty(), Progress.NONE);
        try (var database = JournalDatabase.open(source)) {
            execute(
                    database,
                    "UPDATE \"event_journal\" SET \"event_ser_manifest\" = 'unknown.v1' WHERE \"sequence_number\" = 3");
        }
        var target = empty(kind);

        assertThatThrownBy(() -> JournalCopy.backup(source, OutputStream.nullOutputStream(), Progress.NONE))
                .hasMessageContainingAll("could not be restored", "unknown.v1");

        assertThatThrownBy(() -> JournalCopy.migrate(source, target, keyOf(target), Progress.NONE))
                .hasMessageContainingAll("unknown.v1", "nothing was changed");

        assertThat(JournalCopy.restore(backup, target, keyOf(target), Optional.empty(), Progress.NONE)
                        .events())
                .containsKey(CLUSTER);
    }

    @Test
    void tablesAreFoundByTheirPrefixAndThoseOfOthersAreLeftOut() throws Exception {
        var journal = empty("postgresql");
        var file = new BackupFile(directory.resolve("more.bak"));
        try (var database = JournalDatabase.open(journal)) {
            execute(database, "CREATE TABLE matriarch_later AS SELECT 1 AS id; CREATE TABLE of_others AS SELECT now()");
        }

        assertThat(file.create(out -> JournalCopy.backup(journal, out, Progress.NONE), false, Progress.NONE)
                        .rows())
                .containsEntry("matriarch_later", 1L)
                .doesNotContainKey("of_others");
        assertThatThrownBy(() ->
                        JournalCopy.restore(file, empty("h2"), keyOf(empty("h2")), Optional.empty(), Progress.NONE))
                .hasMessageContaining("table matriarch_later");
    }

    @Test
    void aDamagedOrTruncatedFileIsRefusedBeforeTheDatabaseIsCreated() throws Exception {
        var bytes = Files.readAllBytes(backup.path());
        var damaged = new BackupFile(directory.resolve("damaged.bak"));
        var target = empty("h2");
        for (var at = 0; at < bytes.length; at += at < 40 || at > bytes.length - 60 ? 1 : 53) {
            var flipped = bytes.clone();
            flipped[at] ^= 1;
            for (var content : List.of(flipped, Arrays.copyOf(bytes, at))) {
                Files.write(damaged.path(), content);
                assertThatThrownBy(() ->
                                JournalCopy.restore(damaged, target, keyOf(target), Optional.empty(), Progress.NONE))
                        .isInstanceOf(JournalException.class)
                        .hasMessageStartingWith(damaged.path() + ": ");
            }
        }
        assertThat(Path.of(target.file().orElseThrow() + ".mv.db")).doesNotExist();
    }

    private JournalConfig empty(String kind) throws SQLException {
        files++;
        return kind.equals("h2")
                ? JournalConfig.inFile(directory.resolve("journal-" + files))
                : new JournalConfig(postgres.newDatabase(), TestPostgres.USER, new Secret(TestPostgres.PASSWORD));
    }

    private static SecretStore secrets(JournalDatabase database) {
        return new JdbcSecretStore(database.dataSource(), new SecureRandom());
    }

    private static void execute(JournalDatabase database, String sql) {
        new Transactions(database.dataSource()).run("run a statement", connection -> {
            try (var statement = connection.createStatement()) {
                return statement.execute(sql);
            }
        });
    }

    private static KeyTransfer keyOf(JournalConfig target) {
        return new KeyTransfer(Optional.empty(), target.keyFile().path(), new SecureRandom());
    }
}
