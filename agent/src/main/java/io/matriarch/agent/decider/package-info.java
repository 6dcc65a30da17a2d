/**
 * Failover without an orchestrator: an agent acquires the decider key in etcd and runs the orchestrator's policy, and all agents exchange
 * reports and assignments with it through etcd. It has no policy of its own and does no I/O itself, so the simulator runs it unchanged. Open
 * {@link io.matriarch.agent.decider.DeciderLoop} first.
 */
@NullMarked
package io.matriarch.agent.decider;

import org.jspecify.annotations.NullMarked;
