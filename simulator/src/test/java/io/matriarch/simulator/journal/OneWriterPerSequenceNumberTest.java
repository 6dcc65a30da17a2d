package io.matriarch.simulator.journal;

import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class OneWriterPerSequenceNumberTest {

    private static final Invariant RULE = Invariant.ONE_WRITER_PER_SEQUENCE_NUMBER;

    private static HistoryBuilder written(String writer, int number, HistoryBuilder story) {
        return story.happens(
                new TraceEvent.EventPersisted("cluster|x", number, writer, new ClusterPaused(story.now())));
    }

    @Test
    void noticesANumberThatIsWrittenTwice() {
        written("two", 1, written("one", 1, HistoryBuilder.begin())).violates(RULE, "already exists");
    }

    @Test
    void noticesANumberThatIsLeftOut() {
        written("one", 3, written("one", 1, HistoryBuilder.begin())).violates(RULE, "number 3");
    }

    @Test
    void noticesAWriterThatGoesOnAfterAnother() {
        var story = written("two", 2, written("one", 1, HistoryBuilder.begin()));
        written("one", 3, story).violates(RULE, "after two has written");
    }

    @Test
    void aRestoredJournalGoesOnFromItsOwnEnd() {
        var story = written("one", 2, written("one", 1, HistoryBuilder.begin()));
        story.happens(new TraceEvent.JournalReplaced(1, story.state()));

        written("two", 2, story).keeps(RULE);
        written("two", 2, story).violates(RULE, "already exists");
    }

    @Test
    void letsOneTakeOverFromAnother() {
        var story = written("one", 2, written("one", 1, HistoryBuilder.begin()));
        written("two", 3, story)
                .happens(new TraceEvent.EventPersisted("cluster|y", 1, "one", new ClusterResumed(story.now())))
                .keeps(RULE);
    }
}
