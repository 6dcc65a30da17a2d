package io.matriarch.persistence.projection;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.persistence.jdbc.db.SlickDatabase;
import akka.persistence.jdbc.query.javadsl.JdbcReadJournal;
import akka.persistence.query.EventEnvelope;
import akka.persistence.query.PersistenceQuery;
import akka.stream.javadsl.Source;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.IndexedJournalDao;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.SharedDatabase;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import scala.jdk.javaapi.FutureConverters;

/** Polls the journal four times a second, so it sees the events of every orchestrator. */
public final class JournalEventFeed implements EventFeed {

    /** For each page of a query H2 reads and sorts all events up to the query's end, so that end has to be near. */
    private static final int USUAL_RANGE = 500;

    private final ActorSystem<?> system;
    private final JdbcReadJournal journal;
    private final SlickDatabase database;
    private final Duration refreshInterval;
    private final int range;

    public JournalEventFeed(ActorSystem<?> system) {
        this(system, USUAL_RANGE);
    }

    /** @param range how many sequence numbers one query covers */
    public JournalEventFeed(ActorSystem<?> system, int range) {
        this.system = system;
        this.range = range;
        var config = system.settings().config().getConfig(JdbcReadJournal.Identifier());
        database = new SharedDatabase(system.classicSystem()).database(config);
        refreshInterval = config.getDuration("refresh-interval");
        journal = PersistenceQuery.get(system).getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
    }

    @Override
    public Source<EventLog.Entry, NotUsed> from(ClusterName cluster, long fromSequence) {
        var id = PersistenceIds.of(cluster);
        return Source.unfoldAsync(Math.clamp(fromSequence, 1, Long.MAX_VALUE / 2), first -> nextRange(id, first))
                .flatMapConcat(events -> events)
                .map(JournalEventFeed::entry);
    }

    /**
     * Returns the events from {@code first} on that are in the journal now, and the number to go on with. The plugin's live query is of no use
     * here, because it ends only with an event that has the last number of its range, and an old journal may lack that event.
     */
    private CompletionStage<Optional<Pair<Long, Source<EventEnvelope, NotUsed>>>> nextRange(String id, long first) {
        return FutureConverters.asJava(IndexedJournalDao.highest(database.database(), id))
                .thenCompose(highest -> {
                    var last = Math.min((Long) highest, first + range - 1);
                    return last < first
                            ? Patterns.after(refreshInterval, system, () -> step(first, Source.empty()))
                            : step(last + 1, journal.currentEventsByPersistenceId(id, first, last));
                });
    }

    private static CompletionStage<Optional<Pair<Long, Source<EventEnvelope, NotUsed>>>> step(
            long next, Source<EventEnvelope, NotUsed> events) {
        return CompletableFuture.completedFuture(Optional.of(Pair.create(next, events)));
    }

    private static EventLog.Entry entry(EventEnvelope envelope) {
        return envelope.event() instanceof AttributedEvent(var event, var attribution)
                ? new EventLog.Entry(envelope.sequenceNr(), event, Optional.of(attribution))
                : new EventLog.Entry(envelope.sequenceNr(), (ClusterEvent) envelope.event());
    }
}
