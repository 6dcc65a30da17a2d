package io.matriarch.core.decision;

import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;

/** The decision on a command. */
public sealed interface Decision {

    /**
     * The command is accepted. The work on the hosts follows from the state that these events lead to.
     *
     * @param operation set if the command has started something that ends later
     */
    record Accepted(Optional<OperationId> operation, List<ClusterEvent> events) implements Decision {
        public Accepted {
            events = List.copyOf(events);
        }
    }

    /** The command is refused. */
    record Refused(Refusal refusal) implements Decision {}
}
