package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.persistence.serialization.EventJson;
import io.matriarch.persistence.serialization.UnreadablePayloadException;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.Optional;

/** An event as JSON: {@code {"sequence":7,"type":"failover-started","at":"...",...}}. */
public final class EventBody {

    private static final String AT = "at";

    private EventBody() {}

    /** The event with its sequence number, its type and its time in front. */
    public static ObjectNode of(long sequence, ClusterEvent event) {
        var json = EventJson.of(event);
        var body = json.objectNode().put("sequence", sequence);
        body.set(EventJson.TYPE, json.get(EventJson.TYPE));
        body.set(AT, json.get(AT));
        return body.setAll(json);
    }

    /** With the caller, if a command caused the event. */
    public static ObjectNode of(EventLog.Entry entry) {
        var body = of(entry.sequence(), entry.event());
        entry.attribution().ifPresent(by -> AttributedEvent.addTo(body, by));
        return body;
    }

    /** Empty if this version does not know the event's type or shape. */
    public static Optional<ClusterEvent> read(JsonNode body) {
        try {
            return Optional.of(EventJson.read(body));
        } catch (UnreadablePayloadException ofAnotherVersion) {
            return Optional.empty();
        }
    }
}
