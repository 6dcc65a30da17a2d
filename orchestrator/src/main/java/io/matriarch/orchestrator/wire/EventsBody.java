package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.List;

/**
 * A page of a cluster's journal.
 *
 * @param next sequence number to request next
 */
@Schema("Events")
public record EventsBody(
        @Is(ClusterName.class) String cluster,
        @Is(EventFields.class) List<JsonNode> events,
        @Range(min = 1) long next) {

    public EventsBody {
        events = List.copyOf(events);
    }
}
