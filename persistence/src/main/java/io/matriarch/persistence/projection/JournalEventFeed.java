package io.matriarch.persistence.projection;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.persistence.jdbc.query.javadsl.JdbcReadJournal;
import akka.persistence.query.EventEnvelope;
import akka.persistence.query.PersistenceQuery;
import akka.stream.javadsl.Source;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;

/** The feed from the journal of an actor system, whoever of several orchestrators writes it. Polls four times a second. */
public final class JournalEventFeed implements EventFeed {

    /** For each page of a query H2 reads and sorts all events up to the query's end, so that end has to be near. */
    private static final int USUAL_RANGE = 500;

    private final JdbcReadJournal journal;
    private final int range;

    public JournalEventFeed(ActorSystem<?> system) {
        this(system, USUAL_RANGE);
    }

    /** @param range how many sequence numbers one query covers */
    public JournalEventFeed(ActorSystem<?> system, int range) {
        this.range = range;
        journal = PersistenceQuery.get(system).getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
    }

    @Override
    public Source<EventLog.Entry, NotUsed> from(ClusterName cluster, long fromSequence) {
        return Source.unfold(
                        Math.clamp(fromSequence, 1, Long.MAX_VALUE / 2),
                        first -> Optional.of(Pair.create(first + range, first)))
                .flatMapConcat(
                        first -> journal.eventsByPersistenceId(PersistenceIds.of(cluster), first, first + range - 1))
                .map(JournalEventFeed::entry);
    }

    private static EventLog.Entry entry(EventEnvelope envelope) {
        return envelope.event() instanceof AttributedEvent(var event, var attribution)
                ? new EventLog.Entry(envelope.sequenceNr(), event, Optional.of(attribution))
                : new EventLog.Entry(envelope.sequenceNr(), (ClusterEvent) envelope.event());
    }
}
