package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OrchestratorTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    @Test
    void saysThatThePortOfTheApiIsTaken() throws IOException {
        try (var taken = taken()) {
            assertThat(startOn(taken.getLocalPort(), 0))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageStartingWith("the HTTP API cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .hasMessageEndingWith("Address already in use")
                    .hasMessageNotContaining("akka");
        }
    }

    @Test
    void saysThatThePortForOtherOrchestratorsIsTaken() throws IOException {
        try (var taken = taken()) {
            assertThat(startOn(0, taken.getLocalPort()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("127.0.0.1:%d (matriarch.cluster.listen)", taken.getLocalPort())
                    .hasMessageEndingWith("Address already in use");
        }
    }

    @Test
    void leavesAJournalOf040AsItIsWhileEtcdDoesNotAnswer() throws IOException, SQLException {
        try (var silent = taken()) {
            var endpoint = "http://127.0.0.1:" + silent.getLocalPort();
            writeJournalOf040(ClusterSettings.defaults().withEtcdEndpoints(List.of(endpoint)));

            assertThat(startOn(0, 0))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll(
                            "It is unknown whether pg-test is running: etcd does not answer",
                            "A live upgrade goes through 0.5.0",
                            "stop the clusters first");
        }

        try (var files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("no copy of the journal, and no key")
                    .containsExactlyInAnyOrder("journal.mv.db", "matriarch.conf", "empty");
        }
    }

    private void writeJournalOf040(ClusterSettings settings) throws SQLException {
        var event = new ClusterRegistered(new ClusterName("pg-test"), settings, Instant.EPOCH);
        try (var journal = JournalDatabase.open(JournalConfig.inFile(directory.resolve("journal")));
                var connection = journal.dataSource().getConnection()) {
            Statements.update(
                    connection,
                    """
                    INSERT INTO "event_journal" ("persistence_id", "sequence_number", "writer", "write_timestamp", "adapter_manifest",
                    "event_ser_id", "event_ser_manifest", "event_payload") VALUES (?, 1, 'test', 0, '', ?, ?, ?)""",
                    PersistenceIds.of(event.cluster()),
                    JournalSerializer.IDENTIFIER,
                    EventManifests.of(event).toString(),
                    new JournalCodec().encode(event));
            Statements.update(connection, "COMMENT ON TABLE \"event_journal\" IS '0.4.0'");
        }
    }

    private static ServerSocket taken() throws IOException {
        return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

    private Throwable startOn(int httpPort, int clusterPort) throws IOException {
        var file = Files.createFile(directory.resolve("empty"));
        var config = Files.writeString(
                directory.resolve("matriarch.conf"), """
                matriarch {
                  http.listen = "127.0.0.1:%d"
                  http.require-token = false
                  cluster.listen = "127.0.0.1:%d"
                  journal.url = "jdbc:h2:file:%s/journal"
                  ssh { identity-file = "%s", known-hosts = "%s" }
                }
                """.formatted(httpPort, clusterPort, directory, file, file));
        var loaded = (ConfigReading.Loaded) ConfigLoader.load(config, Map.of());
        var settings = Server.settings(loaded.config(), new ShippedAgent(file, Optional.empty()));
        return catchThrowable(() -> Orchestrator.start(settings, List.of(), settings.installation()::etcd));
    }
}
