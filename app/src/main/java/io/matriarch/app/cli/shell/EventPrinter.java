package io.matriarch.app.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.persistence.serialization.AttributedEvent;
import java.util.List;

/** Prints one line for each event, with a decision's evidence indented below it. */
public final class EventPrinter {

    private static final String INDENT = "        ";

    private final Shell shell;
    private final EventNarrator narrator = new EventNarrator();

    public EventPrinter(Shell shell) {
        this.shell = shell;
    }

    /** With time and number in front. */
    public void print(JsonNode body) {
        print(
                "%s %5d  "
                        .formatted(
                                body.path("at").asText(), body.path("sequence").asLong()),
                body);
        AttributedEvent.attributionIn(body).ifPresent(by -> shell.say(INDENT + "requested " + by.sentence()));
    }

    /** With {@code prefix} in front. */
    public void print(String prefix, JsonNode body) {
        var event = EventBody.read(body);
        shell.say(prefix + event.map(narrator::sentence).orElseGet(() -> ofAnotherVersion(body)));
        event.filter(known -> !narrator.isSiteTransition(known))
                .map(EventSentences::details)
                .orElse(List.of())
                .forEach(line -> shell.say(INDENT + PlainText.line(line)));
    }

    private static String ofAnotherVersion(JsonNode body) {
        return "%s (event from another Matriarch version: %s)"
                .formatted(body.path("type").asText(), body);
    }
}
