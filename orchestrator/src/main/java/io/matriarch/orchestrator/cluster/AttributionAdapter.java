package io.matriarch.orchestrator.cluster;

import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.EventSeq;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/** Adds the caller to a command's events on their way into the journal, and removes it on their way back. One for each actor. */
final class AttributionAdapter extends EventAdapter<ClusterEvent, Object> {

    /** Akka adapts the events while it handles the message that persists them, so this is empty between messages. */
    private final IdentityHashMap<ClusterEvent, Attribution> pending = new IdentityHashMap<>();

    /** Returns {@code events}, which the actor has to persist next. */
    List<ClusterEvent> attach(
            List<ClusterEvent> events,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Attribution> attribution) {
        pending.clear();
        attribution.ifPresent(by -> events.forEach(event -> pending.put(event, by)));
        return events;
    }

    @Override
    public Object toJournal(ClusterEvent event) {
        var attribution = pending.remove(event);
        return attribution == null ? event : new AttributedEvent(event, attribution);
    }

    @Override
    public String manifest(ClusterEvent event) {
        return "";
    }

    @Override
    public EventSeq<ClusterEvent> fromJournal(Object stored, String manifest) {
        return EventSeq.single(
                stored instanceof AttributedEvent attributed ? attributed.event() : (ClusterEvent) stored);
    }
}
