/**
 * Starts, reloads, probes and stops the sidecars of an instance, and watches their clients. It does not know the
 * agent's rules. Start with SidecarSupervisor.
 */
@NullMarked
package io.matriarch.agent.supervisor;

import org.jspecify.annotations.NullMarked;
