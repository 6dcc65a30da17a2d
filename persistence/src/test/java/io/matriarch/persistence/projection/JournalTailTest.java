package io.matriarch.persistence.projection;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows are inserted with a chosen {@code ordering}, as a transaction leaves them that commits after later ones. */
class JournalTailTest {

    private static void insert(DataSource database, long ordering, String persistenceId, long sequence) {
        var event = new ClusterResumed(Instant.EPOCH);
        new Transactions(database)
                .run(
                        "insert an event",
                        connection -> Statements.update(
                                connection,
                                """
                INSERT INTO "event_journal" ("ordering", "persistence_id", "sequence_number", "writer", "write_timestamp",
                    "adapter_manifest", "event_payload", "event_ser_id", "event_ser_manifest") VALUES (?, ?, ?, '', 0, '', ?, ?, ?)""",
                                ordering,
                                persistenceId,
                                sequence,
                                new JournalCodec().encode(event),
                                JournalSerializer.IDENTIFIER,
                                EventManifests.of(event).toString()));
    }

    private static List<String> read(JournalTail tail, int calls) {
        return Stream.generate(tail::next)
                .limit(calls)
                .flatMap(List::stream)
                .map(item -> item.cluster() + " " + item.entry().sequence())
                .toList();
    }

    @Test
    void readsEveryEventAfterThePositionsOnceHoweverLateItCommits(@TempDir Path directory) {
        try (var journal = JournalDatabase.open(JournalConfig.inFile(directory.resolve("journal")))) {
            var database = journal.dataSource();
            insert(database, 1, "cluster|a", 1);
            insert(database, 2, "cluster|a", 2);
            var tail = new JournalTail(database, Map.of("a", 1L));
            assertThat(read(tail, 3)).containsExactly("a 2");

            insert(database, 10, "cluster|b", 1);
            insert(database, 11, "token|t", 1);
            assertThat(read(tail, 3)).containsExactly("b 1");

            insert(database, 3, "cluster|a", 3);
            assertThat(read(tail, 1)).as("a little late").containsExactly("a 3");

            assertThat(read(tail, JournalTail.OVERLAP_POLLS)).isEmpty();
            insert(database, 4, "cluster|a", 4);
            assertThat(read(tail, JournalTail.SWEEP_POLLS)).as("very late").containsExactly("a 4");
        }
    }
}
