/**
 * The port through which the agent checks and repairs WAL, the rule for what a rewind or clone may discard, and the wait for a process's exit.
 * Shared with the simulator and the sidecars, and not for use outside Matriarch. Start with {@link io.matriarch.agent.postgres.internal.WalStorage}.
 */
@NullMarked
package io.matriarch.agent.postgres.internal;

import org.jspecify.annotations.NullMarked;
