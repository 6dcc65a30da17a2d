package io.matriarch.agent.state;

import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;

/**
 * A task that an orchestrator has requested.
 *
 * @param begun whether it has changed anything yet
 */
public record RequestedTask(OperationId operation, ToAgent.Work work, boolean begun, long sinceNanos) {

    public RequestedTask begin() {
        return new RequestedTask(operation, work, true, sinceNanos);
    }
}
