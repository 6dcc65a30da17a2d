package io.matriarch.core.logical;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkStep;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decides the commands of an import. */
public record ImportDecider(DecisionContext context, ImportRequest request) {

    private static final int MOST_IMPORTS = 16;

    public Decision decide() {
        var state = context.state();
        var meant = meant();
        if (!(request instanceof ImportRequest.Start) && meant.size() != 1) {
            var names = state.runningImports().stream().map(Import::database).collect(Collectors.joining(", "));
            return new Decision.Refused(
                    names.isEmpty()
                            ? new Refusal.NothingToDo("%s imports no database".formatted(state.name()))
                            : new Refusal.Contradiction(List.of(
                                    "name one of the databases that are being imported with --database: " + names)));
        }
        if (!(request instanceof ImportRequest.Abort) && !context.primaryServes()) {
            return notReady("its primary accepts no writes");
        }
        return switch (request) {
            case ImportRequest.Start(var plan) -> start(plan);
            case ImportRequest.Verify _ ->
                from(LinkStep.FOLLOW, one -> one.next(LinkStep.VERIFY, "comparing all tables with the source"));
            case ImportRequest.Switch(var _, var ignoredRoles, var maxPause) ->
                from(
                        LinkStep.FOLLOW,
                        one -> one.next(
                                LinkStep.PREPARE,
                                "preparing the switch",
                                one.imported()
                                        .records()
                                        .withIgnoredRoles(ignoredRoles)
                                        .withMaxPause(maxPause)));
            case ImportRequest.Finish _ ->
                from(LinkStep.SWITCHED, one -> one.next(LinkStep.FINISH, "removing the slot and the publication"));
            case ImportRequest.Abort _ -> {
                var operation = new ImportOperation(context, meant.getFirst());
                yield operation.abort().map(OperationEndings::accepted).orElseGet(() -> busy(operation));
            }
        };
    }

    /** The imports that the request can mean. */
    public List<Import> meant() {
        return context.state().runningImports().stream()
                .filter(one -> request.database().map(one.database()::equals).orElse(true))
                .toList();
    }

    private Decision start(ImportPlan plan) {
        var state = context.state();
        if (!meant().isEmpty()) {
            return busy(new ImportOperation(context, meant().getFirst()));
        }
        if (state.runningImports().size() >= MOST_IMPORTS) {
            return notReady("it imports %d databases, which is the limit".formatted(MOST_IMPORTS));
        }
        var operation = context.ids().next();
        return new Decision.Accepted(
                Optional.of(operation), List.of(new ImportStarted(operation, plan, context.now())));
    }

    private Decision from(LinkStep step, Function<ImportTransition, ClusterEvent> event) {
        var imported = meant().getFirst();
        if (imported.step() == step) {
            var operation = context.ids().next();
            return new Decision.Accepted(
                    Optional.of(operation),
                    List.of(event.apply(new ImportTransition(imported, operation, context.now()))));
        }
        return switch (imported.step()) {
            case FOLLOW ->
                notReady("%s is not switched yet; switch it, or abort its import".formatted(imported.database()));
            case SWITCHED -> notReady("%s is switched already; finish its import".formatted(imported.database()));
            case CHECK, COPY, VERIFY, PREPARE, FENCE, OPEN, REOPEN, FINISH, CLEAN, ABORT ->
                busy(new ImportOperation(context, imported));
        };
    }

    private static Decision busy(ImportOperation operation) {
        return new Decision.Refused(new Refusal.Busy(
                "%s (%s)".formatted(operation.title(), operation.progress().phase()), operation.id()));
    }

    private Decision notReady(String why) {
        return new Decision.Refused(new Refusal.NotReady(context.state().name(), why));
    }
}
