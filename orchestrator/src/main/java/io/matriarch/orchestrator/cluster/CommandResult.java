package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.state.Lifecycle;
import java.util.List;
import java.util.function.LongFunction;
import org.slf4j.Logger;

/**
 * The result of deciding a command: events to persist, and then an answer.
 *
 * @param isAccepted false for a refusal and for a dry run
 * @param answer takes the sequence number of the cluster's last event
 */
record CommandResult(boolean isAccepted, List<ClusterEvent> events, LongFunction<CommandAnswer> answer) {

    /** A refusal that is not about the cluster's state, and so is not recorded. */
    static CommandResult refusing(Refusal refusal) {
        return new CommandResult(false, List.of(), _ -> new CommandAnswer.Refused(refusal));
    }

    static CommandResult of(DecisionContext context, CommandRequest request, Logger log) {
        var command = request.command();
        var state = context.state();
        var planned = PlannedDecision.of(context, request);
        planned.failure().ifPresent(bug -> log.error("{}: cannot plan the {}", state.name(), command.word(), bug));
        if (request.dryRun()) {
            return new CommandResult(false, List.of(), planned::preview);
        }
        return switch (planned.decision()) {
            case Decision.Accepted(var operation, var events) ->
                new CommandResult(
                        true,
                        events,
                        last -> planned.addedTo(CommandAnswer.Accepted.endingAt(last, operation, events)));
            case Decision.Refused(var refusal) -> {
                log.info("{}: {} refused: {}", state.name(), command.word(), refusal.sentence());
                var record = new CommandRefused(command.word(), refusal.code(), refusal.sentence(), context.now());
                var isRecorded = state.lifecycle() == Lifecycle.MANAGED && refusal.isWorthRecording();
                yield new CommandResult(
                        false, isRecorded ? List.of(record) : List.of(), _ -> new CommandAnswer.Refused(refusal));
            }
        };
    }
}
