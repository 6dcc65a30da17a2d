/**
 * The ports through which the agent's rules reach PostgreSQL and its backups, and the values and pure decisions that
 * both sides share. Nothing here does I/O. Start with PostgresServer.
 */
@NullMarked
package io.matriarch.agent.postgres;

import org.jspecify.annotations.NullMarked;
