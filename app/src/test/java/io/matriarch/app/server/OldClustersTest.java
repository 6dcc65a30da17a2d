package io.matriarch.app.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.orchestrator.server.OldClusters;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.secret.SecretEncryption;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journals that the releases have left, beside a stand-in for etcd that has the keys which they have left there. */
final class OldClustersTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-live");

    private final Path directory;
    private final JournalConfig journal;

    OldClustersTest(@TempDir Path directory) {
        this.directory = directory;
        journal = JournalConfig.inFile(directory.resolve("journal"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aRunningClusterIsRefusedWithNothingChangedAndAStoppedOneOpens(int format) throws IOException, SQLException {
        unpack(format);
        var before = contents();

        assertThatIllegalStateException()
                .isThrownBy(() -> start(etcd(format, _ -> true)))
                .withMessageContainingAll(
                        "Running, by their keys in etcd: pg-live",
                        "A live upgrade goes through 0.5.0",
                        "stop the clusters first",
                        "systemctl stop matriarch-agent@INSTANCE");
        assertThat(contents()).isEqualTo(before);

        start(etcd(format, key -> !key.endsWith("/leader") && !key.contains("/members/")));
        assertThat(contents()).isNotEqualTo(before);
        // The agents that run by the next start are of this release.
        start(etcd(format, _ -> true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/leader", "/members/pg-live-3"})
    void oneAgentIsEnough(String last) throws IOException {
        unpack(4);

        assertThatIllegalStateException()
                .isThrownBy(() -> start(etcd(4, key -> key.endsWith(last))))
                .withMessageContaining("Running");
    }

    @Test
    void aJournalOf050OpensWhileItsClusterRuns() throws IOException {
        unpack(5);

        start(etcd(5, _ -> true));
    }

    @Test
    void aLaterJournalThatHasLostItsVersionIsNotTakenForAnOldOne() throws IOException, SQLException {
        unpack(5);
        try (var connection = DriverManager.getConnection(
                        journal.url(), journal.user(), journal.password().value());
                var statement = connection.createStatement()) {
            statement.execute("COMMENT ON TABLE \"event_journal\" IS NULL");
        }

        start(etcd(5, _ -> true));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aCommandThatOpensTheJournalDoesNotCountAsAnUpgrade(int format) throws IOException {
        unpack(format);
        JournalCopy.openExisting(journal).close();
        JournalCopy.openExisting(journal).close();

        assertThatIllegalStateException().isThrownBy(() -> start(etcd(format, _ -> true)));

        start(etcd(format, _ -> false));
        start(etcd(format, _ -> true));
        assertThat(files()).filteredOn(name -> name.contains(".before-")).hasSize(1);
    }

    @Test
    void aCallThatNeverEndsLeavesItUnknown() throws IOException {
        unpack(4);

        assertThatIllegalStateException()
                .isThrownBy(() -> start(new Etcd(Optional.empty())))
                .withMessageContainingAll(
                        "It is unknown whether pg-live is running: etcd does not answer", "nothing was changed");
    }

    private void start(EtcdCaller etcd) {
        SecretEncryption.open(journal, false, new SecureRandom(), (old, secrets) -> {
                    assertThat(secrets.get(CLUSTER, "replicator")).isPresent();
                    OldClusters.requireStopped(new JdbcEventLog(old), _ -> etcd, Duration.ZERO, Ticker.system());
                })
                .database()
                .close();
    }

    private static EtcdCaller etcd(int format, Predicate<String> remains) throws IOException {
        var left = new ObjectMapper().readTree(lab(format).resolve("etcd.json").toFile());
        return new Etcd(Optional.of(remains.and(left::has)));
    }

    /** @param has empty for one that never answers */
    private record Etcd(Optional<Predicate<String>> has) implements EtcdCaller {

        @Override
        public <R> void call(EtcdStep<R> step, Duration patience, Consumer<R> done) {
            has.ifPresent(exists -> {
                var request = (EtcdStep.Transact<R>) step;
                var read = request.transaction().then().stream()
                        .map(operation -> ((EtcdTransaction.Operation.Read) operation).key())
                        .map(key -> Optional.of(new EtcdTransaction.Stored("", 1, 1))
                                .filter(_ -> exists.test(key)))
                        .toList();
                var end = request.then().apply(new EtcdReply.Answer<>(new EtcdTransaction.Answer(true, read, 1)));
                done.accept(((EtcdStep.Done<R>) end).result());
            });
        }

        @Override
        public Watch watch(List<String> keys, Runnable changed) {
            throw new UnsupportedOperationException();
        }
    }

    /** The names of the files, and the schema and rows of the journal. */
    private List<String> contents() throws IOException, SQLException {
        var contents = new ArrayList<>(files());
        try (var connection = DriverManager.getConnection(
                        journal.url(), journal.user(), journal.password().value());
                var statement = connection.createStatement();
                var script = statement.executeQuery("SCRIPT NOPASSWORDS")) {
            while (script.next()) {
                contents.add(script.getString(1));
            }
        }
        return contents;
    }

    private List<String> files() throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private void unpack(int format) throws IOException {
        try (var file = new GZIPInputStream(Files.newInputStream(lab(format).resolve("journal.mv.db.gz")))) {
            Files.copy(file, directory.resolve("journal.mv.db"));
        }
        if (format > 1) {
            Files.copy(lab(format).resolve("journal.key"), directory.resolve("journal.key"));
        }
    }

    private static Path lab(int format) {
        return Path.of("src/test/resources/released/format-%d/lab".formatted(format));
    }
}
