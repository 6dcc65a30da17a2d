package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.OperationStatus;
import io.matriarch.core.observation.Observations;
import io.matriarch.simulator.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An operator who looks at {@code matriarch operations}, and uses only the exits that it offers. */
final class ExitOperator {
    /** A deadline is acted on at the next tick, and a leader change is extended for a candidate that makes progress. */
    private static final Duration LATEST_AFTER_DEADLINE = Duration.ofSeconds(30);

    private final SimulatedOperator operator;
    private final World world;
    private final RandomGenerator random;
    private final Consumer<String> complaints;
    private final Set<String> tried = new TreeSet<>();
    private Optional<List<OperationStatus>> shown = Optional.empty();

    ExitOperator(SimulatedOperator operator, World world, RandomGenerator random, Consumer<String> complaints) {
        this.operator = operator;
        this.world = world;
        this.random = random;
        this.complaints = complaints;
    }

    /** The kind and phase of the first operation that the journal shows. */
    static String phase(World world) {
        var now = world.time.instant();
        // Without observations every task seems to wait for its agent.
        return RunningOperations.of(world.state(), Observations.none(now), now).stream()
                .findFirst()
                .map(operation -> name(operation).replace("/unreachable", "/running"))
                .orElse("no operation");
    }

    private static String name(OperationStatus operation) {
        return operation.kind() + "/" + operation.progress().phase();
    }

    private List<OperationStatus> operations() {
        return shown.orElse(List.of());
    }

    String running() {
        return operations().stream().map(ExitOperator::name).toList().toString();
    }

    /** O2: what a phase announces for its deadline happens. If that has a condition, an exit will do. */
    void look() {
        shown = Optional.ofNullable(operator.list()).map(view -> RunningOperations.of(view, world.time.instant()));
        for (var operation : operations()) {
            var progress = operation.progress();
            var mayGoOn = progress.atDeadline().equals(Operation.Progress.OVERDUE)
                    || (progress.atDeadline().contains(", if ")
                            && !operation.exits().isEmpty());
            if (!mayGoOn && world.time.instant().isAfter(progress.deadline().plus(LATEST_AFTER_DEADLINE))) {
                complaints.accept("O2: %s goes on long after its deadline, at which %s"
                        .formatted(name(operation), progress.atDeadline()));
            }
        }
    }

    /** Whether nothing runs but an upgrade that waits for its confirmation, or for a lost host to clean up. */
    boolean areAtRest() {
        var isHostLost = !world.all().stream().allMatch(Node::isUp);
        return shown.isPresent()
                && operations().stream()
                        .map(ExitOperator::name)
                        .allMatch(name ->
                                name.equals("upgrade/unconfirmed") || (isHostLost && name.equals("upgrade/closing")));
    }

    /** O4: any exit that is offered is accepted. Returns false if none is left to try. */
    boolean takeOne() {
        look();
        var offered = new TreeMap<String, Operation.Exit>();
        operations()
                .forEach(operation -> operation
                        .exits()
                        .forEach(exit -> offered.put(
                                "%s in epoch %s: %s (loses %s)"
                                        .formatted(
                                                name(operation),
                                                world.state().epoch(),
                                                exit.line(),
                                                exit.loses().replaceAll("\\d+ bytes", "some bytes")),
                                exit)));
        offered.keySet().removeAll(tried);
        if (offered.isEmpty()) {
            return false;
        }
        var choice = List.copyOf(offered.entrySet()).get(random.nextInt(offered.size()));
        tried.add(choice.getKey());
        var answer = operator.answerTo(choice.getValue().command());
        if (!(answer instanceof CommandAnswer.Accepted)) {
            complaints.accept("O4: the exit of %s is not accepted: %s".formatted(choice.getKey(), answer));
        }
        return true;
    }
}
