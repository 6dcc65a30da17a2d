package io.matriarch.core.cluster;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.leadership.LeaderChangeOperation;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Applies the {@link Admission} table to a command, for every operation that runs. */
final class CommandAdmission {

    private CommandAdmission() {}

    /**
     * The answer to {@code command}.
     *
     * @param targets the instances on which it would start a task
     * @param admitted decides it if no operation is in the way
     */
    static Decision decide(
            DecisionContext context, ClusterCommand command, List<InstanceId> targets, Supplier<Decision> admitted) {
        var requested = Requested.of(command);
        var superseded = new ArrayList<ClusterEvent>();
        var answer = Optional.<Ending>empty();
        for (var operation : RunningOperations.in(context)) {
            // Recovering the journal ends a change of primary, which cannot end by itself while the journal is in
            // doubt.
            if (operation instanceof LeaderChangeOperation
                    && answer.stream()
                            .flatMap(ending -> ending.events().stream())
                            .anyMatch(ClusterAdopted.class::isInstance)) {
                continue;
            }
            var verdict =
                    Admission.of(requested, operation.stage(), targets.stream().anyMatch(operation::occupies));
            if (verdict == Admission.SUPERSEDES) {
                superseded.addAll(operation.supersededBy(command));
            } else if (verdict == Admission.BY_PHASE) {
                answer = operation.answer(command);
                // Outside of those phases it is refused like the commands that would start something.
                verdict =
                        answer.isPresent() ? Admission.ALLOWED : Admission.of(Requested.DUE, operation.stage(), false);
            }
            var refusal = refusal(context, operation, requested, verdict);
            if (refusal.isPresent()) {
                return new Decision.Refused(refusal.get());
            }
        }
        var decision = answer.map(OperationEndings::accepted)
                .orElseGet(() -> unlessHandsOff(context.state(), requested, admitted.get()));
        return decision instanceof Decision.Accepted(var operation, var events)
                ? new Decision.Accepted(
                        operation,
                        Stream.concat(superseded.stream(), events.stream()).toList())
                : decision;
    }

    /** See {@link CommandDecider#refusal}. */
    static Optional<Refusal> refusal(DecisionContext context, Requested requested, Predicate<Operation> counts) {
        return RunningOperations.in(context).stream()
                .filter(counts)
                .flatMap(operation ->
                        refusal(context, operation, requested, Admission.of(requested, operation.stage(), false))
                                .stream())
                .findFirst()
                .or(() -> whileHandsOff(context.state(), requested));
    }

    private static Decision unlessHandsOff(ClusterState state, Requested requested, Decision decision) {
        return whileHandsOff(state, requested)
                .filter(_ -> decision instanceof Decision.Accepted(var _, var events) && !events.isEmpty())
                .<Decision>map(Decision.Refused::new)
                .orElse(decision);
    }

    /** An outdated journal does not know whether the cluster is still paused. */
    private static Optional<Refusal> whileHandsOff(ClusterState state, Requested requested) {
        return state.handsOff()
                .filter(_ -> !state.isOutdated()
                        && Admission.of(requested, Admission.Stage.HANDS_OFF, false) != Admission.ALLOWED)
                .map(_ -> new Refusal.NotReady(state.name(), "it is paused with --hands-off; resume it first"));
    }

    private static Optional<Refusal> refusal(
            DecisionContext context, Operation operation, Requested requested, Admission verdict) {
        return switch (verdict) {
            case ALLOWED, SUPERSEDES, BY_PHASE -> Optional.empty();
            case BUSY -> Optional.of(new Refusal.Busy(operation.title(), operation.id()));
            case NOT_READY ->
                Optional.of(new Refusal.NotReady(context.state().name(), operation.whyNotReady(requested)));
        };
    }
}
