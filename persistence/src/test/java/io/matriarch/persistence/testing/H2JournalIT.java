package io.matriarch.persistence.testing;

import static io.matriarch.persistence.testing.SampleEvents.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.secret.JdbcSecretStore;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class H2JournalIT extends JournalContract {

    /** O_DSYNC in the octal flags of /proc/self/fdinfo. */
    private static final int O_DSYNC = 0_10_000;

    @TempDir
    private Path directory = Path.of("unset");

    @Override
    JournalConfig emptyJournal() {
        return JournalConfig.inFile(directory.resolve("data/journal"));
    }

    @Test
    void aFileThatAnotherProcessHasOpenIsRefusedByName() throws IOException {
        try (var writer = JournalWriter.inAnotherProcess(config())) {
            writer.awaitAcknowledged(1);
            assertThatExceptionOfType(JournalException.class)
                    .isThrownBy(() -> JournalDatabase.open(config()))
                    .withMessageContaining(
                            directory.resolve("data/journal.mv.db").toString())
                    .withMessageContaining("locked by another process");
        }
    }

    @Test
    void aRecoveryFindsTheLastEventWithoutReadingTheOthers() throws Exception {
        try (var journal = RunningJournal.start(config())) {
            journal.record(journal.cluster(CLUSTER), SampleEvents.story());
        }
        try (var journal = RunningJournal.start(config());
                var connection = journal.database.dataSource().getConnection();
                var statement = connection.createStatement()) {
            statement.execute("SET QUERY_STATISTICS TRUE");
            journal.state(journal.cluster(CLUSTER));

            var queries = statement.executeQuery("SELECT sql_statement FROM information_schema.query_statistics"
                    + " WHERE sql_statement ILIKE '%event_journal%desc%'");
            assertThat(queries.next()).isTrue();
            var explain = connection.prepareStatement("EXPLAIN ANALYZE " + queries.getString(1));
            explain.setString(1, PersistenceIds.of(CLUSTER));
            var plan = explain.executeQuery();
            assertThat(plan.next()).isTrue();
            assertThat(plan.getString(1)).contains("scanCount").doesNotContainPattern("scanCount: ([3-9]|[0-9]{2})");
        }
    }

    @Test
    void onlyTheOwnerMayReadTheFileForItHoldsPasswords() throws IOException {
        try (var database = JournalDatabase.open(config())) {
            assertThat(database.dataSource()).isNotNull();
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(directory.resolve("data/journal.mv.db"))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aWriteReturnsOnlyWhenItIsOnTheDisk() throws IOException {
        try (var database = JournalDatabase.open(config());
                var descriptors = Files.list(Path.of("/proc/self/fd"))) {
            assertThat(database.dataSource()).isNotNull();
            var flags = descriptors
                    .filter(descriptor -> isJournal(descriptor))
                    .map(descriptor -> flags(descriptor))
                    .toList();
            assertThat(flags)
                    .isNotEmpty()
                    .allSatisfy(flag -> assertThat(flag & O_DSYNC).isNotZero());
        }
    }

    @Test
    void aFileOfAnotherVersionIsCopiedOnceBeforeItIsWritten() throws Exception {
        for (var upgrade = 0; upgrade < 2; upgrade++) {
            try (var database = JournalDatabase.open(config());
                    var connection = database.dataSource().getConnection()) {
                connection.createStatement().execute("COMMENT ON TABLE \"event_journal\" IS NULL");
                new JdbcSecretStore(database.dataSource(), new SecureRandom())
                        .put(CLUSTER, "upgrade", new Secret("n" + upgrade));
            }
            JournalDatabase.open(config()).close();
        }

        try (var files = Files.list(directory.resolve("data"))) {
            var copies = files.filter(file -> file.toString().contains(".before-"))
                    .sorted()
                    .toList();
            assertThat(copies).hasSize(2);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copies.getFirst())))
                    .isEqualTo("rw-------");
            Files.move(copies.getFirst(), directory.resolve("data/journal.mv.db"), StandardCopyOption.REPLACE_EXISTING);
        }
        try (var database = JournalDatabase.open(config())) {
            assertThat(new JdbcSecretStore(database.dataSource(), new SecureRandom()).get(CLUSTER, "upgrade"))
                    .contains(new Secret("n0"));
        }
    }

    @Test
    void aFileWhoseDiskWasFullIsWrittenAgain() throws Throwable {
        var disk = Files.createDirectory(directory.resolve("disk"));
        assertThat(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString())
                        .start()
                        .waitFor())
                .isZero();
        try (var database = JournalDatabase.open(JournalConfig.inFile(disk.resolve("journal")))) {
            var store = new JdbcSecretStore(database.dataSource(), new SecureRandom());
            store.put(CLUSTER, "before", new Secret("kept"));
            assertThat(database.checkWritable()).isTrue();
            assertThatIOException().isThrownBy(() -> Files.write(disk.resolve("filler"), new byte[32 << 20]));
            assertThatExceptionOfType(JournalException.class)
                    .isThrownBy(() -> store.put(CLUSTER, "large", new Secret("x".repeat(500_000))));
            assertThat(database.checkWritable()).isFalse();

            Files.delete(disk.resolve("filler"));

            Eventually.eventually(() -> assertThat(database.checkWritable()).isTrue());
            store.put(CLUSTER, "after", new Secret("written"));
            assertThat(store.get(CLUSTER, "before")).contains(new Secret("kept"));
        } finally {
            new ProcessBuilder("umount", "-l", disk.toString()).start().waitFor();
        }
    }

    private static boolean isJournal(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).endsWith("journal.mv.db");
        } catch (IOException gone) {
            return false;
        }
    }

    private static int flags(Path descriptor) {
        try {
            return Files.readAllLines(Path.of("/proc/self/fdinfo").resolve(descriptor.getFileName())).stream()
                    .filter(line -> line.startsWith("flags:"))
                    .map(line ->
                            Integer.parseInt(line.substring("flags:".length()).strip(), 8))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException gone) {
            throw new AssertionError(gone);
        }
    }
}
