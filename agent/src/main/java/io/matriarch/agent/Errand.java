package io.matriarch.agent;

import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;

/**
 * A task that an orchestrator has requested.
 *
 * @param begun whether it has changed anything yet
 */
record Errand(OperationId operation, ToAgent.Work work, boolean begun, long sinceNanos) {

    Errand begin() {
        return new Errand(operation, work, true, sinceNanos);
    }
}
