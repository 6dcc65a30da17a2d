/**
 * One actor for each instance keeps the connection to its agent and passes on what the agent reports. It makes no
 * failover decision and knows SSH only as NodeConnector. Start with NodeSupervisor.
 */
@NullMarked
package io.matriarch.orchestrator.node;

import org.jspecify.annotations.NullMarked;
