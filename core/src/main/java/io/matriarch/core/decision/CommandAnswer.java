package io.matriarch.core.decision;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.Destruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The answer to a command. */
public sealed interface CommandAnswer {

    /** The answer to a dry run: the events are numbered as if they followed {@code sequence}, and are not in the journal. */
    static CommandAnswer preview(long sequence, Decision decision) {
        return switch (decision) {
            case Decision.Accepted(var _, var events) ->
                Accepted.endingAt(sequence + events.size(), Optional.empty(), events);
            case Decision.Refused(var refusal) -> new Refused(refusal);
        };
    }

    /**
     * Its events are persisted; its operation is running or done.
     *
     * @param warning what the caller might expect and does not get
     * @param destroys what the command would destroy; present only in the answer to a dry run
     */
    @Withers
    record Accepted(
            Optional<OperationId> operation,
            List<Recorded> events,
            long sequence,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> warning,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Destruction>> destroys,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Plan> plan)
            implements CommandAnswer, CommandAnswerAcceptedBuilder.With {
        public Accepted {
            events = List.copyOf(events);
        }

        /** Without a warning. */
        public Accepted(Optional<OperationId> operation, List<Recorded> events, long sequence) {
            this(operation, events, sequence, Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** With {@code events} numbered so that the last has {@code sequence}. */
        public static Accepted endingAt(
                long sequence,
                @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<OperationId> operation,
                List<ClusterEvent> events) {
            var recorded = new ArrayList<Recorded>();
            for (var i = 0; i < events.size(); i++) {
                recorded.add(new Recorded(sequence - events.size() + 1 + i, events.get(i)));
            }
            return new Accepted(operation, recorded, sequence);
        }

        /** The same with a warning. */
        public Accepted warning(String text) {
            return withWarning(Optional.of(text));
        }

        /**
         * The same with that plan. Its warnings, and in a dry run its destructions, are also copied to their own
         * fields.
         */
        public Accepted planned(Plan made, boolean dryRun) {
            return with().warning(made.warnings().stream().reduce("%s; %s"::formatted))
                    .destroys(Optional.of(made.destroys()).filter(_ -> dryRun))
                    .plan(Optional.of(made))
                    .build();
        }
    }

    /** Nothing has changed, apart from the record of the refusal. */
    record Refused(Refusal refusal) implements CommandAnswer {}

    /** An event with its sequence number. */
    record Recorded(long sequence, ClusterEvent event) {}
}
