package io.matriarch.orchestrator.node;

import io.matriarch.orchestrator.node.NodeConnector.Link;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** What a supervisor sends to its agent after each attachment. */
final class PendingOrders {

    private final SequencedMap<OperationId, ToAgent.Perform> tasks = new LinkedHashMap<>();
    private final List<ToAgent.Cancel> cancellations = new ArrayList<>();
    private Optional<ToAgent.Assign> assignment = Optional.empty();

    /** Returns the message for the agent. */
    ToAgent assign(Assignment next) {
        var message = new ToAgent.Assign(next);
        assignment = Optional.of(message);
        return message;
    }

    void withdraw() {
        assignment = Optional.empty();
    }

    /** Returns the message for the agent. */
    ToAgent add(NodeCommand.Perform task) {
        var message = new ToAgent.Perform(task.operation(), task.epoch(), task.work(), task.restoration());
        tasks.put(task.operation(), message);
        return message;
    }

    void remove(OperationId task) {
        tasks.remove(task);
    }

    /** Keeps a cancellation that cannot be sent because there is no link. */
    void defer(ToAgent.Cancel cancellation) {
        cancellations.add(cancellation);
    }

    void sendCancellations(Link link) {
        cancellations.forEach(link::send);
        cancellations.clear();
    }

    /** Drops the assignment and the tasks. Deferred cancellations stay. */
    void clear() {
        withdraw();
        tasks.clear();
    }

    Optional<ToAgent.Assign> assignment() {
        return assignment;
    }

    Collection<ToAgent.Perform> tasks() {
        return tasks.values();
    }

    boolean assignsPrimary() {
        return assignment
                .filter(message -> message.assignment() instanceof Assignment.Lead)
                .isPresent();
    }
}
