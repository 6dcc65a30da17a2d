package io.matriarch.persistence.testing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.audit.ReplayIndex;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.SnapshotPolicy;
import io.matriarch.persistence.projection.JournalEventFeed;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints how long replays of a long H2 journal take. Its name keeps it out of the build: run it with {@code -Dtest=ReplayBenchmark}. */
class ReplayBenchmark {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final int EVENTS = 1_000_000;
    private static final int STREAMED = 10_000;
    private static final String INSERT = """
            INSERT INTO "event_journal" ("persistence_id", "sequence_number", "writer", "write_timestamp", "adapter_manifest",
                "event_payload", "event_ser_id", "event_ser_manifest") VALUES (?, ?, '', 0, '', ?, ?, ?)""";
    private static final String SNAPSHOT = """
            INSERT INTO "snapshot" ("persistence_id", "sequence_number", "created", "snapshot_ser_id", "snapshot_ser_manifest",
                "snapshot_payload") VALUES (?, ?, 0, ?, ?, ?)""";

    @Test
    void replaysAMillionEvents(@TempDir Path directory) throws SQLException {
        var config = JournalConfig.inFile(directory.resolve("journal"));
        try (var database = JournalDatabase.open(config)) {
            fill(database.dataSource());
            replay(database.dataSource(), "with snapshots");
            try (var connection = database.dataSource().getConnection();
                    var statement = connection.createStatement()) {
                statement.execute("DELETE FROM \"snapshot\"");
            }
            replay(database.dataSource(), "without snapshots");
        }
        try (var journal = RunningJournal.start(config)) {
            var began = System.nanoTime();
            var last = RunningJournal.await(new JournalEventFeed(journal.system)
                    .from(CLUSTER, 1)
                    .take(STREAMED)
                    .runWith(Sink.last(), journal.system));
            System.out.printf(
                    "stream of the first %d events: %d ms%n", STREAMED, (System.nanoTime() - began) / 1_000_000);
            assertThat(last.sequence()).isEqualTo(STREAMED);
        }
    }

    private static void replay(DataSource database, String journal) {
        var index = new ReplayIndex(new JdbcEventLog(database));
        for (var second : List.of(900_000, 10, 250_250, 500_500, 750_750, 999_999)) {
            var began = System.nanoTime();
            var state = index.at(CLUSTER, Instant.EPOCH.plusSeconds(second));
            var millis = (System.nanoTime() - began) / 1_000_000;
            System.out.printf("replay to event %d by time, %s: %d ms%n", second, journal, millis);
            assertThat(state.sequence()).isEqualTo((long) second);
        }
    }

    private static void fill(DataSource database) throws SQLException {
        var codec = new JournalCodec();
        var state = ClusterState.unknown(CLUSTER);
        try (var connection = database.getConnection();
                var insert = connection.prepareStatement(INSERT);
                var snapshot = connection.prepareStatement(SNAPSHOT)) {
            connection.setAutoCommit(false);
            for (var sequence = 1; sequence <= EVENTS; sequence++) {
                var event = event(sequence);
                insert.setString(1, PersistenceIds.of(CLUSTER));
                insert.setLong(2, sequence);
                insert.setBytes(3, codec.encode(event));
                insert.setInt(4, JournalSerializer.IDENTIFIER);
                insert.setString(5, EventManifests.of(event).toString());
                insert.execute();
                state = state.evolve(event);
                if (sequence % SnapshotPolicy.EVERY_EVENTS == 0) {
                    snapshot.setString(1, PersistenceIds.of(CLUSTER));
                    snapshot.setLong(2, sequence);
                    snapshot.setInt(3, JournalSerializer.IDENTIFIER);
                    snapshot.setString(4, JournalCodec.SNAPSHOT.toString());
                    snapshot.setBytes(5, codec.encode(state));
                    snapshot.execute();
                }
                if (sequence % 10_000 == 0) {
                    connection.commit();
                }
            }
        }
    }

    /** Three instances, one of which is lost and joins again and again. */
    private static ClusterEvent event(int sequence) {
        var at = Instant.EPOCH.plusSeconds(sequence);
        if (sequence == 1) {
            return new ClusterRegistered(CLUSTER, ClusterSettings.defaults(), at);
        }
        if (sequence <= 4) {
            return new InstanceAdded(
                    new InstanceSpec(
                            CLUSTER.instance(sequence), new NodeAddress("10.0.0." + sequence), DeclaredRole.REPLICA),
                    at);
        }
        return sequence % 2 == 0
                ? new InstanceJoined(
                        CLUSTER.instance(2),
                        new Timeline(1),
                        "streaming from the leader",
                        Optional.empty(),
                        Optional.empty(),
                        at)
                : new InstanceLost(CLUSTER.instance(2), "its agent is unreachable", at);
    }
}
