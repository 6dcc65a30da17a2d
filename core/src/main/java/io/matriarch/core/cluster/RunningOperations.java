package io.matriarch.core.cluster;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.OperationStatus;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.etcd.EtcdMoveOperation;
import io.matriarch.core.handover.HandoverOperation;
import io.matriarch.core.host.HostOperation;
import io.matriarch.core.instance.RemovalOperation;
import io.matriarch.core.instance.TaskOperation;
import io.matriarch.core.job.JobOperation;
import io.matriarch.core.journal.OutdatedJournalOperation;
import io.matriarch.core.leadership.LeaderChangeOperation;
import io.matriarch.core.leadership.PendingFailover;
import io.matriarch.core.logical.ImportOperation;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.replication.CommitWait;
import io.matriarch.core.rollout.RolloutOperation;
import io.matriarch.core.rollout.ScheduledOperation;
import io.matriarch.core.rotation.RotationOperation;
import io.matriarch.core.site.SiteOperation;
import io.matriarch.core.upgrade.UpgradeOperation;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations that run in a cluster, and the commands that end them (docs/operations.md). */
public final class RunningOperations {

    /** Of several operations that refuse a command, the first gives the reason. */
    private static final List<Function<DecisionContext, Stream<? extends Operation>>> KINDS = List.of(
            UpgradeOperation::in,
            HandoverOperation::in,
            OutdatedJournalOperation::in,
            SiteOperation::in,
            LeaderChangeOperation::in,
            RolloutOperation::in,
            TaskOperation::in,
            RotationOperation::in,
            EtcdMoveOperation::in,
            PendingFailover::in,
            CommitWait::in,
            JobOperation::in,
            ImportOperation::in,
            HostOperation::in,
            ScheduledOperation::in);

    private RunningOperations() {}

    public static List<OperationStatus> of(ClusterState state, Observations observed, Instant now) {
        var context = DecisionContext.preview(state, observed, now);
        return in(context).stream().map(operation -> status(context, operation)).toList();
    }

    /** {@code now} counts only for a view without live inputs. */
    public static List<OperationStatus> of(ClusterView view, Instant now) {
        var context = view.context(now);
        return of(context.state(), context.observed(), context.now());
    }

    /** The operations that {@code abort} may mean. It is accepted only for exactly one. */
    public static List<Operation> meantBy(ClusterCommand.Abort abort, ClusterView view, Instant now) {
        return meantBy(abort, view.context(now));
    }

    /** The same within a decision. */
    static List<Operation> meantBy(ClusterCommand.Abort abort, DecisionContext context) {
        return meantBy(abort, in(context));
    }

    /** Why the admission table refuses a command of that row, by the operations that the state alone shows. */
    public static Optional<Refusal> refusal(ClusterState state, Requested requested) {
        return CommandAdmission.refusal(
                DecisionContext.preview(state, Observations.none(Instant.EPOCH), Instant.EPOCH), requested, _ -> true);
    }

    /** The ids of the operations that the state alone shows. */
    public static List<OperationId> ids(ClusterState state, Instant now) {
        return in(DecisionContext.preview(state, Observations.none(now), now)).stream()
                .map(Operation::id)
                .toList();
    }

    public static List<Operation> in(DecisionContext context) {
        return switch (context.state().lifecycle()) {
            case UNKNOWN, REMOVED -> List.of();
            case LEAVING ->
                List.of(new RemovalOperation(context, context.state().removal().orElseThrow()));
            case MANAGED ->
                KINDS.stream().<Operation>flatMap(kind -> kind.apply(context)).toList();
        };
    }

    private static OperationStatus status(DecisionContext context, Operation operation) {
        var progress = operation.progress();
        return new OperationStatus(
                operation.id(),
                operation.kind(),
                operation.title(),
                progress,
                context.now().isAfter(progress.deadline()),
                exits(context, operation));
    }

    private static List<Exit> exits(DecisionContext context, Operation operation) {
        var id = Optional.of(operation.id().value());
        var line = "matriarch abort %s %s".formatted(context.state().name(), operation.id());
        var exits = new ArrayList<Exit>();
        ending(context, operation, operation::abort)
                .ifPresent(end -> exits.add(new Exit(new ClusterCommand.Abort(id, false), line, end.loses())));
        operation.otherExits().stream()
                .filter(exit -> isAccepted(context, exit))
                .forEach(exits::add);
        ending(context, operation, operation::force)
                .ifPresent(
                        end -> exits.add(new Exit(new ClusterCommand.Abort(id, true), line + " --force", end.loses())));
        if (exits.isEmpty() && context.state().handsOff().isPresent()) {
            Stream.of(new Exit(
                            new ClusterCommand.Resume(),
                            "matriarch resume " + context.state().name(),
                            "nothing; the other exits need the agents to work"))
                    .filter(exit -> isAccepted(context, exit))
                    .forEach(exits::add);
        }
        return exits;
    }

    private static boolean isAccepted(DecisionContext context, Exit exit) {
        return ClusterDecider.RULES.decide(context, exit.command()) instanceof Decision.Accepted;
    }

    /** What an outdated journal says about other operations may no longer be true. */
    private static Optional<Ending> ending(
            DecisionContext context, Operation operation, Supplier<Optional<Ending>> way) {
        return operation instanceof OutdatedJournalOperation
                        || OutdatedJournalOperation.in(context).findAny().isEmpty()
                ? way.get()
                : Optional.empty();
    }

    /** Without a name, neither the step of another operation nor an idle one is meant. */
    private static List<Operation> meantBy(ClusterCommand.Abort abort, List<Operation> running) {
        return running.stream()
                .filter(one -> abort.operation()
                        .map(name -> name.equals(one.id().value()) || name.equals(one.kind()))
                        .orElseGet(() -> running.size() == 1
                                || (!one.isIdle() && running.stream().noneMatch(other -> other.includes(one)))))
                .toList();
    }

    static Decision abort(DecisionContext context, ClusterCommand.Abort abort) {
        var cluster = context.state().name();
        var running = in(context);
        var meant = meantBy(abort, running);
        if (running.isEmpty()) {
            return new Decision.Refused(
                    new Refusal.NothingToDo("no operation of %s is in progress".formatted(cluster)));
        }
        if (meant.size() != 1) {
            var names = running.stream()
                    .map(one -> "%s (%s)".formatted(one.id(), one.kind()))
                    .collect(Collectors.joining(", "));
            return new Decision.Refused(new Refusal.Contradiction(
                    List.of("name exactly one of the operations of %s: %s".formatted(cluster, names))));
        }
        var operation = meant.getFirst();
        return ending(context, operation, () -> operation.endedBy(abort))
                .map(OperationEndings::accepted)
                .orElseGet(
                        () -> new Decision.Refused(new Refusal.NotReady(cluster, whyNotAborted(context, operation))));
    }

    private static String whyNotAborted(DecisionContext context, Operation operation) {
        var progress = operation.progress();
        var exits = exits(context, operation).stream()
                .map(exit -> "; `%s` ends it, and loses %s".formatted(exit.line(), exit.loses()))
                .collect(Collectors.joining());
        return "%s cannot be aborted this way in the phase %s, where it waits for %s%s"
                .formatted(operation.title(), progress.phase(), progress.waitsFor(), exits);
    }
}
