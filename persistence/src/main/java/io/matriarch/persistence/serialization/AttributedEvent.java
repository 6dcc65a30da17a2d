package io.matriarch.persistence.serialization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.Optional;

/**
 * An event that a command caused. In JSON it is the event with up to three more fields, under the event's own manifest, so a reader
 * that does not know them reads the event alone.
 */
public record AttributedEvent(ClusterEvent event, Attribution attribution) {

    static final String CALLER = "caller";
    static final String ADDRESS = "callerAddress";
    /** Several events have a {@code reason} of their own. */
    static final String REASON = "callerReason";

    /** Adds the fields to {@code json}, and returns it. */
    public static ObjectNode addTo(ObjectNode json, Attribution attribution) {
        json.put(CALLER, attribution.caller());
        attribution.address().ifPresent(address -> json.put(ADDRESS, address));
        attribution.reason().ifPresent(reason -> json.put(REASON, reason));
        return json;
    }

    /** Empty for an event that no command caused, or that is older than these fields. */
    public static Optional<Attribution> attributionIn(JsonNode json) {
        return text(json, CALLER).map(caller -> new Attribution(caller, text(json, ADDRESS), text(json, REASON)));
    }

    private static Optional<String> text(JsonNode json, String field) {
        return Optional.ofNullable(json.path(field).textValue());
    }
}
