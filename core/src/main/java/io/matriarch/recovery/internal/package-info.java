/**
 * Which backup, timeline and WAL lead to a recovery target. Pure; the orchestrator and the agents use the same rules. Start with
 * {@link io.matriarch.recovery.internal.RestorePlanner}.
 */
@NullMarked
package io.matriarch.recovery.internal;

import org.jspecify.annotations.NullMarked;
