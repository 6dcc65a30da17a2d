package io.matriarch.persistence.projection;

import static io.matriarch.persistence.testing.SampleEvents.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import io.matriarch.persistence.audit.EventLog.Entry;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.testing.RunningJournal;
import io.matriarch.persistence.testing.SampleEvents;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalEventFeedTest {

    @Test
    void passesOverTheGapsOfAnOldJournalAndThenFollowsIt(@TempDir Path directory) throws SQLException {
        var story = SampleEvents.story();
        try (var journal = RunningJournal.start(JournalConfig.inFile(directory.resolve("journal")));
                var connection = journal.database.dataSource().getConnection();
                var statement = connection.createStatement()) {
            var actor = journal.cluster(CLUSTER);
            journal.record(actor, story.subList(0, 9));
            // The first range loses its end, the third everything, and the fourth its start.
            statement.executeUpdate("DELETE FROM \"event_journal\" WHERE \"sequence_number\" IN (2, 5, 6, 7)");

            var seen = new JournalEventFeed(journal.system, 2).from(CLUSTER, 1).runWith(Sink.queue(), journal.system);

            for (var sequence : List.of(1L, 3L, 4L, 8L, 9L, 10L, 11L, 12L)) {
                var next = seen.pull();
                if (sequence > 9) {
                    journal.record(actor, List.of(story.get(sequence.intValue() - 1)));
                }
                assertThat(RunningJournal.await(next).map(Entry::sequence)).contains(sequence);
            }
        }
    }
}
