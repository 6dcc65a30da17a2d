package io.matriarch.orchestrator.wire;

import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Optional;

/**
 * An event as the sentence that {@code matriarch events} prints.
 *
 * @param text for people; the wording may change
 * @param operation ID of the operation that the event belongs to
 * @param requested by whom and why, if a command caused the event
 */
@Schema("HistoryLine")
public record HistoryLineBody(
        long sequence, Instant at, String type, String text, Optional<String> operation, Optional<String> requested) {

    /** The next line of a history that {@code narrator} has read so far. */
    public static HistoryLineBody of(EventLog.Entry entry, EventNarrator narrator) {
        var json = EventBody.of(entry);
        return new HistoryLineBody(
                entry.sequence(),
                entry.event().at(),
                json.path("type").asText(),
                narrator.sentence(entry.event()),
                Optional.ofNullable(json.path("operation").textValue()),
                entry.attribution().map(Attribution::sentence));
    }
}
