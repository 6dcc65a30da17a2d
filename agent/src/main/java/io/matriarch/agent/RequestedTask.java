package io.matriarch.agent;

import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;

/**
 * A task that an orchestrator has requested.
 *
 * @param begun whether it has changed anything yet
 */
record RequestedTask(OperationId operation, ToAgent.Work work, boolean begun, long sinceNanos) {

    RequestedTask begin() {
        return new RequestedTask(operation, work, true, sinceNanos);
    }
}
