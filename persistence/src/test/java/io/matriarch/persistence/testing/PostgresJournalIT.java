package io.matriarch.persistence.testing;

import static io.matriarch.persistence.testing.SampleEvents.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.KeyTransfer;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.postgres.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresJournalIT extends JournalContract {

    private final TestPostgres postgres;

    PostgresJournalIT() throws Exception {
        postgres = TestPostgres.start();
    }

    @AfterAll
    void stop() throws Exception {
        postgres.close();
    }

    @Override
    JournalConfig emptyJournal() throws SQLException {
        return new JournalConfig(postgres.newDatabase(), TestPostgres.USER, new Secret(TestPostgres.PASSWORD));
    }

    @Test
    void orchestratorsThatStartAtOnceMigrateOnce() throws Exception {
        try (var threads = Executors.newFixedThreadPool(4)) {
            Callable<JournalDatabase> start = () -> JournalDatabase.open(config());
            var opened = threads.invokeAll(Collections.nCopies(4, start));
            assertThat(opened).allSatisfy(future -> assertThat(future.state()).isEqualTo(Future.State.SUCCESS));
            for (var future : opened) {
                future.resultNow().close();
            }
        }
    }

    @Test
    void acknowledgedMeansOnDiskThoughTheRoleSaysOtherwise() throws SQLException {
        try (var connection = TestPostgres.connect(config().url());
                var statement = connection.createStatement()) {
            statement.execute("ALTER ROLE " + TestPostgres.USER + " SET synchronous_commit = off");
        }
        try (var database = JournalDatabase.open(config());
                var connection = database.dataSource().getConnection();
                var rows = connection.createStatement().executeQuery("SHOW synchronous_commit")) {
            rows.next();
            assertThat(rows.getString(1)).isEqualTo("on");
        }
    }

    @Test
    void tablesOfOthersInTheSameDatabaseAreNoHindrance() throws SQLException {
        try (var connection = TestPostgres.connect(config().url());
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE somebody_elses (id INTEGER)");
        }
        JournalDatabase.open(config()).close();
    }

    @Test
    void aWrongPasswordIsRefusedWithoutShowingIt() {
        var wrong = new JournalConfig(config().url(), TestPostgres.USER, new Secret("tr0ub4dor"));
        assertThatExceptionOfType(JournalException.class)
                .isThrownBy(() -> JournalDatabase.open(wrong))
                .withMessageContaining(config().url())
                .withMessageContaining("password authentication failed")
                .satisfies(refused -> assertThat(refused).hasStackTraceContaining("Caused by"))
                .satisfies(refused -> assertThat(refused.toString()).doesNotContain("tr0ub4dor"));
    }

    @Test
    void noEventFollowsOneThatWasLost() throws SQLException {
        try (var journal = RunningJournal.start(config())) {
            journal.record(journal.cluster(CLUSTER), SampleEvents.story().subList(0, 3));
        }
        try (var connection = TestPostgres.connect(config().url());
                var statement = connection.createStatement()) {
            statement.execute("DELETE FROM event_journal WHERE sequence_number = 3");
            var event = """
                    INSERT INTO event_journal (persistence_id, sequence_number, writer, event_ser_id, event_ser_manifest, event_payload)
                    SELECT persistence_id, %d, writer, event_ser_id, event_ser_manifest, event_payload FROM event_journal LIMIT 1""";

            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> statement.execute(event.formatted(4)))
                    .withMessageContaining("the journal has lost event 3 of cluster|pg-test");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(
                            () -> statement.execute("INSERT INTO snapshot VALUES ('cluster|pg-test', 3, 0, 0, '', '')"))
                    .withMessageContaining("the journal has lost event 3");
            assertThat(statement.executeUpdate(event.formatted(3))).isOne();
        }
    }

    @Test
    void aGapOfAnEarlierVersionIsBackedUpAndRestored(@TempDir Path directory) throws Exception {
        var events = List.<ClusterEvent>of(
                new ClusterPaused(SampleEvents.START),
                new ClusterResumed(SampleEvents.START),
                new ClusterPaused(SampleEvents.START));
        try (var journal = RunningJournal.start(config())) {
            journal.record(journal.cluster(CLUSTER), events);
        }
        try (var connection = TestPostgres.connect(config().url());
                var out = Files.newOutputStream(directory.resolve("backup"))) {
            connection.createStatement().execute("DELETE FROM event_journal WHERE sequence_number = 2");
            JournalCopy.backup(config(), out, Progress.NONE);
        }
        var target = emptyJournal();

        var copied = JournalCopy.restore(
                new BackupFile(directory.resolve("backup")),
                target,
                new KeyTransfer(Optional.empty(), target.keyFile().path(), new SecureRandom()),
                Optional.empty(),
                Progress.NONE);

        assertThat(copied.events()).containsEntry(CLUSTER, 3L);
        try (var journal = RunningJournal.start(target)) {
            assertThat(journal.record(journal.cluster(CLUSTER), events)).isEqualTo(6);
        }
    }

    @Test
    void aDatabaseThatHasBecomeReadOnlyIsNotWritable() throws SQLException {
        try (var database = JournalDatabase.open(config());
                var connection = TestPostgres.connect(config().url());
                var statement = connection.createStatement()) {
            assertThat(database.checkWritable()).isTrue();
            statement.execute(
                    "ALTER DATABASE %s SET default_transaction_read_only = on".formatted(connection.getCatalog()));
            statement.execute(
                    "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()");

            assertThat(List.of(database.checkWritable(), database.checkWritable()))
                    .containsOnly(false);
        }
    }
}
