package io.matriarch.orchestrator.node;

import io.matriarch.protocol.id.InstanceId;
import java.util.function.Consumer;

/** Receives the messages of a supervisor. */
@FunctionalInterface
public interface NodeListener extends Consumer<NodeEvent> {

    /**
     * Offers a report on the link's thread, after all earlier messages of that link have been passed on. Must not block
     * or use a link.
     *
     * @return false if it has to go through the supervisor
     */
    default boolean takesHeartbeat(NodeEvent.Reported reported) {
        return false;
    }

    /** The agent's next report is late. */
    default void heartbeatMissed(InstanceId instance) {}
}
