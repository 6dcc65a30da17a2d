/**
 * The two PgBouncers of a host: their configuration, their console, and where they send clients during a change of
 * primary. Start with Pgbouncer.
 */
@NullMarked
package io.matriarch.agent.pgbouncer;

import org.jspecify.annotations.NullMarked;
