package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * The result of an accepted command.
 *
 * @param operation ID of the started operation, repeated in the event that ends it; absent if the command has already completed
 * @param sequence sequence number of the cluster's latest event after the command
 * @param events events that the command added to the journal
 * @param warning present if etcd does not have a pause yet, so that agents may still fail over by themselves
 * @param destroys only in a dry run: what the command would delete, overwrite or give up; empty if nothing
 * @param plans what the command does, for each cluster or host
 */
@Schema("Answer")
@Withers
public record AnswerBody(
        Optional<String> operation,
        @Range(min = 0) long sequence,
        @Is(EventFields.class) List<JsonNode> events,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> warning,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned, AnswerBodyBuilder.With {

    public AnswerBody {
        events = List.copyOf(events);
    }

    /** Without plans. */
    public AnswerBody(Optional<String> operation, long sequence, List<JsonNode> events, Optional<String> warning) {
        this(operation, sequence, events, warning, Optional.empty(), Optional.empty());
    }

    /** Without a warning. */
    public AnswerBody(Optional<String> operation, long sequence, List<JsonNode> events) {
        this(operation, sequence, events, Optional.empty());
    }

    /** With the caller in each event, as the journal has it. */
    public static AnswerBody of(CommandAnswer.Accepted accepted, Attribution by) {
        return new AnswerBody(
                accepted.operation().map(OperationId::value),
                accepted.sequence(),
                accepted.events().stream()
                        .<JsonNode>map(recorded ->
                                AttributedEvent.addTo(EventBody.of(recorded.sequence(), recorded.event()), by))
                        .toList(),
                accepted.warning());
    }
}
