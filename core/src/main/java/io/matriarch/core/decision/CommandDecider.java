package io.matriarch.core.decision;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules of the whole cluster, for a feature that needs another one's answer: a rollout that switches over, say. It
 * is passed in, so that no feature depends on the package that composes them.
 */
public interface CommandDecider {

    /** The answer that an operator would get to {@code command}. */
    Decision decide(DecisionContext context, ClusterCommand command);

    /**
     * Why the admission table refuses a command of that row that names no instance.
     *
     * @param counts which of the running operations are considered
     */
    Optional<Refusal> refusal(DecisionContext context, Requested requested, Predicate<Operation> counts);

    List<Operation> running(DecisionContext context);

    /** The running operations that {@code abort} may mean. */
    List<Operation> meantBy(DecisionContext context, ClusterCommand.Abort abort);

    /** Decides a command that no operator has given. It meets the same checks, and its events record {@code why}. */
    default Decision decideAutomatic(DecisionContext context, ClusterCommand command, String why) {
        return switch (decide(context, command)) {
            case Decision.Accepted(var operation, var events) ->
                new Decision.Accepted(
                        operation,
                        events.stream().map(event -> explained(event, why)).toList());
            case Decision.Refused refused -> refused;
        };
    }

    private static ClusterEvent explained(ClusterEvent event, String why) {
        return switch (event) {
            case InstanceTaskStarted started -> started.because(why);
            case SwitchoverStarted started -> started.because(why);
            case FailoverStarted started -> started.because(why);
            default -> event;
        };
    }
}
