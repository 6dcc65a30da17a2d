/**
 * Implements the ports of agent.postgres for a server on this host, by composing the feature packages. It does not know
 * the agent's rules. Start with LocalPostgres.
 */
@NullMarked
package io.matriarch.agent.server;

import org.jspecify.annotations.NullMarked;
