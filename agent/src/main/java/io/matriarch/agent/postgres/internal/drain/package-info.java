/**
 * Prepares a planned stop: warms the successor's cache and lets transactions end. It never stops a server or ends a session. Open {@link
 * io.matriarch.agent.postgres.internal.drain.DrainAttempts} first.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.drain;

import org.jspecify.annotations.NullMarked;
