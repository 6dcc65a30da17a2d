/**
 * Decides failovers through etcd while no orchestrator holds the decider key. It reaches the agent only through
 * DeciderHost, so the simulator runs it unchanged. Start with DeciderLoop.
 */
@NullMarked
package io.matriarch.agent.decider;

import org.jspecify.annotations.NullMarked;
