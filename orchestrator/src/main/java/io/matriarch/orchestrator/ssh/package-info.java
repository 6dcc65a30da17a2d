/**
 * Reaches hosts over SSH: installs, configures and connects to agents, fences, and runs scripts. It knows no actor.
 * Start with SshConnector.
 */
@NullMarked
package io.matriarch.orchestrator.ssh;

import org.jspecify.annotations.NullMarked;
