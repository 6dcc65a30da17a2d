package io.matriarch.persistence.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.audit.JdbcAuditLog;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.secret.KeyTransfer;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tokens and the audit log, in H2 and in PostgreSQL. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessTablesIT {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Attribution ROOT = new Attribution("root", Optional.empty(), Optional.of("CHG-7"));

    enum Kind {
        H2,
        POSTGRESQL
    }

    private final TestPostgres postgres = TestPostgres.start();
    private final Path directory;
    private int files;

    AccessTablesIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
    }

    @AfterAll
    void stop() throws IOException {
        postgres.close();
    }

    @ParameterizedTest
    @EnumSource
    void aNameHasOneActiveTokenAndItsHistoryIsInTheAuditLog(Kind kind) throws Exception {
        try (var database = JournalDatabase.open(empty(kind))) {
            var store = new JdbcTokenStore(database.dataSource());
            assertThat(atOnce(n -> () -> store.create(token("alice", "hash-" + n, NOW), ROOT)))
                    .containsOnlyOnce(true);
            var first = store.list().getFirst();
            assertThat(first).isEqualTo(token("alice", first.hash(), NOW));

            assertThat(atOnce(_ -> () -> store.revoke("alice", NOW, ROOT)))
                    .containsOnly(Optional.of(first.revokedAt(NOW)));
            assertThat(store.revoke("bob", NOW, ROOT)).isEmpty();
            assertThat(store.create(token("alice", "second", NOW), ROOT)).isTrue();
            assertThat(store.list()).containsExactly(token("alice", "second", NOW));

            var later = token("bob", "third", NOW.plus(Duration.ofDays(32)));
            store.create(later, ROOT);
            assertThat(store.list()).containsExactly(later);

            var log = export(database.dataSource(), true);
            assertThat(log.lines()
                            .map(line -> line.replaceFirst(".*\"token\":\"(\\w+).*\"type\":\"([a-z-]+).*", "$1 $2")))
                    .containsExactly(
                            "alice token-created", "alice token-revoked", "alice token-created", "bob token-created");
            assertThat(log)
                    .contains("\"caller\":\"root\",\"callerReason\":\"CHG-7\"", "\"clusters\":[\"a\",\"b\"]")
                    .doesNotContain("second");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEventThatCommitsLateFollowsThoseThatWereExported(Kind kind) throws Exception {
        try (var database = JournalDatabase.open(empty(kind));
                var slow = database.dataSource().getConnection();
                var quick = database.dataSource().getConnection()) {
            append(quick, "a", 1);
            slow.setAutoCommit(false);
            append(slow, "b", 1);
            append(quick, "a", 2);
            var earlier = export(database.dataSource(), true);
            slow.commit();
            append(quick, "a", 3);

            var later = export(database.dataSource(), false);

            assertThat(earlier.lines()).hasSize(2);
            assertThat(later).startsWith(earlier).hasLineCount(4);
            assertThat(atOnce(_ -> () -> export(database.dataSource(), true))).containsOnly(later);
        }
    }

    @Test
    void aChangeOfTheJournalChangesTheHead() throws Exception {
        try (var database = JournalDatabase.open(empty(Kind.POSTGRESQL));
                var connection = database.dataSource().getConnection()) {
            for (var sequence = 1; sequence <= 3; sequence++) {
                append(connection, "a", sequence);
            }
            var head = export(database.dataSource(), true).lines().toList().getLast();
            Statements.update(connection, "CREATE TABLE original AS TABLE event_journal");

            for (var change : List.of(
                    "UPDATE event_journal SET event_payload = '{}' WHERE ordering = 2",
                    "UPDATE event_journal SET event_ser_manifest = 'cluster-paused.v1' WHERE ordering = 2",
                    "UPDATE event_journal SET persistence_id = 'cluster|b' WHERE ordering = 2",
                    "UPDATE event_journal SET sequence_number = 9 WHERE ordering = 2",
                    "UPDATE event_journal SET deleted = true WHERE ordering = 2",
                    "DELETE FROM event_journal WHERE ordering = 1",
                    "DELETE FROM event_journal WHERE ordering = 3")) {
                Statements.update(connection, change);
                assertThat(export(database.dataSource(), false)).as(change).doesNotContain(head);
                Statements.update(connection, "DELETE FROM event_journal; INSERT INTO event_journal TABLE original");
                assertThat(export(database.dataSource(), false)).contains(head);
            }
        }
    }

    @Test
    void tokensAndHeadsSurviveAMigrationAndARestore() throws Exception {
        var h2 = empty(Kind.H2);
        var token = token("alice", "hash", NOW);
        String kept;
        try (var database = JournalDatabase.open(h2);
                var slow = database.dataSource().getConnection()) {
            slow.setAutoCommit(false);
            append(slow, "pg-test", 1);
            new JdbcTokenStore(database.dataSource()).create(token, ROOT);
            export(database.dataSource(), true);
            slow.commit();
            kept = export(database.dataSource(), true);
        }
        var shared = empty(Kind.POSTGRESQL);
        JournalCopy.migrate(h2, shared, keyOf(shared), Progress.NONE);
        var restored = restored(out -> JournalCopy.backup(shared, out, Progress.NONE));

        for (var copy : List.of(shared, restored)) {
            try (var database = JournalDatabase.open(copy)) {
                var store = new JdbcTokenStore(database.dataSource());
                assertThat(store.list()).containsExactly(token);
                store.revoke("alice", NOW, ROOT);
                assertThat(export(database.dataSource(), true)).startsWith(kept).hasLineCount(3);
            }
        }
    }

    @Test
    void aJournalAndABackupFromBeforeTheseTablesOpen() throws Exception {
        var old = empty(Kind.POSTGRESQL);
        var source = new PGSimpleDataSource();
        source.setURL(old.url());
        source.setUser(TestPostgres.USER);
        source.setPassword(TestPostgres.PASSWORD);
        Flyway.configure()
                .dataSource(source)
                .locations("classpath:io/matriarch/persistence/schema/postgresql")
                .table("matriarch_schema")
                .target("2")
                .load()
                .migrate();
        try (var connection = source.getConnection()) {
            append(connection, "pg-test", 1);
        }

        for (var journal : List.of(restored(out -> JournalCopy.backup(source, out, Progress.NONE)), old)) {
            try (var database = JournalDatabase.open(journal)) {
                assertThat(new JdbcTokenStore(database.dataSource()).create(token("alice", "hash", NOW), ROOT))
                        .isTrue();
                assertThat(export(database.dataSource(), true)).hasLineCount(2);
            }
        }
    }

    private JournalConfig restored(BackupFile.Source backup) throws SQLException {
        var target = empty(Kind.H2);
        var file = new BackupFile(directory.resolve(files + ".bak"));
        file.create(backup, false, Progress.NONE);
        JournalCopy.restore(file, target, keyOf(target), Optional.empty(), Progress.NONE);
        return target;
    }

    private static StoredToken token(String name, String hash, Instant created) {
        var caller = new Caller(name, ApiRole.OPERATOR, List.of(new ClusterName("a"), new ClusterName("b")));
        return new StoredToken(caller, hash, created, "root", created.plus(Duration.ofDays(1)), Optional.empty());
    }

    /** As Akka would, but in a transaction that the test ends. */
    private static void append(Connection connection, String cluster, int sequence) throws SQLException {
        var event = SampleEvents.story().get(sequence - 1);
        Statements.update(
                connection,
                """
                INSERT INTO "event_journal" ("persistence_id", "sequence_number", "writer", "write_timestamp", "adapter_manifest",
                "event_ser_id", "event_ser_manifest", "event_payload") VALUES (?, ?, 'test', 0, '', ?, ?, ?)""",
                "cluster|" + cluster,
                sequence,
                JournalSerializer.IDENTIFIER,
                EventManifests.of(event).toString(),
                new JournalCodec().encode(event));
    }

    private static String export(DataSource database, boolean record) throws IOException {
        var out = new ByteArrayOutputStream();
        new JdbcAuditLog(database).export(record).writeTo(out);
        return out.toString(UTF_8);
    }

    private static <T> List<T> atOnce(IntFunction<Callable<T>> work) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(IntStream.range(0, 4).mapToObj(work).toList()).stream()
                    .map(Future::resultNow)
                    .toList();
        }
    }

    private JournalConfig empty(Kind kind) throws SQLException {
        files++;
        return kind == Kind.H2
                ? JournalConfig.inFile(directory.resolve("journal-" + files))
                : new JournalConfig(postgres.newDatabase(), TestPostgres.USER, new Secret(TestPostgres.PASSWORD));
    }

    private static KeyTransfer keyOf(JournalConfig target) {
        return new KeyTransfer(Optional.empty(), target.keyFile().path(), new SecureRandom());
    }
}
