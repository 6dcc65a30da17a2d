package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.cluster.CommandAnswer;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What came of a command that was accepted.
 *
 * @param operation what was begun and will end by an event with this id; absent when the command is done already
 * @param sequence the number of the cluster's last event after the command
 * @param events what the command has put into the journal
 * @param warning what the caller might expect and does not get
 */
public record AnswerBody(
        Optional<String> operation,
        long sequence,
        List<JsonNode> events,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> warning) {

    public AnswerBody {
        events = List.copyOf(events);
    }

    /** Without a warning. */
    public AnswerBody(Optional<String> operation, long sequence, List<JsonNode> events) {
        this(operation, sequence, events, Optional.empty());
    }

    public static AnswerBody of(CommandAnswer.Accepted accepted) {
        return of(accepted, UnaryOperator.identity());
    }

    /** With the caller in each event, as the journal has it. */
    public static AnswerBody of(CommandAnswer.Accepted accepted, Attribution by) {
        return of(accepted, event -> AttributedEvent.addTo(event, by));
    }

    private static AnswerBody of(CommandAnswer.Accepted accepted, UnaryOperator<ObjectNode> completed) {
        return new AnswerBody(
                accepted.operation().map(OperationId::value),
                accepted.sequence(),
                accepted.events().stream()
                        .<JsonNode>map(recorded -> completed.apply(EventBody.of(recorded.sequence(), recorded.event())))
                        .toList(),
                accepted.warning());
    }
}
