package io.matriarch.orchestrator.node;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a {@link NodeSupervisor} reports to the cluster actor: the state of the connection and the agent's messages,
 * without any assessment.
 */
public sealed interface NodeEvent {

    InstanceId instance();

    /** The agent answers. Its assignment and unfinished tasks have been sent again. */
    record Attached(InstanceId instance) implements NodeEvent {}

    /** A report of the agent, while attached. */
    record Reported(InstanceId instance, AgentReport report) implements NodeEvent {}

    /**
     * The agent is unreachable. Sent when the link is lost, and again only when {@code reach} changes; the supervisor
     * keeps retrying. It is no evidence that PostgreSQL is down.
     */
    record Detached(InstanceId instance, Reach reach, String why) implements NodeEvent {}

    /** A step of the connection, or if {@code failed} the reason why one more attempt has failed. */
    record Progress(InstanceId instance, String step, boolean failed) implements NodeEvent {
        /** A step of an attempt that has not failed. */
        public Progress(InstanceId instance, String step) {
            this(instance, step, false);
        }
    }

    /** The agent has accepted a higher epoch than it was offered: a later leadership is under way. */
    record StaleEpoch(InstanceId instance, Epoch offered, Epoch accepted) implements NodeEvent {}

    /** The agent did not understand a message, or refused a task. A refused task is not sent again. */
    record Rejected(InstanceId instance, Optional<OperationId> operation, String reason) implements NodeEvent {}

    /**
     * A client of the agent's REST port asks for something.
     *
     * @param toAgent sends to that agent, from any thread
     */
    record Requested(InstanceId instance, FromAgent.Requested message, Consumer<ToAgent> toAgent)
            implements NodeEvent {}

    /** The agent's message about a major upgrade. */
    record Upgrade(InstanceId instance, UpgradeMessage message) implements NodeEvent {}

    /** The agent's report of a logical link. */
    record Linked(InstanceId instance, LinkReport report) implements NodeEvent {}

    /** The answer to {@link NodeCommand.Fence}. */
    record FenceEnded(InstanceId instance, FenceOutcome outcome) implements NodeEvent {}
}
