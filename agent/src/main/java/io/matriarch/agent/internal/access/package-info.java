/**
 * Who may log in through PgBouncer. PostgreSQL sees only PgBouncer's socket, and a warm pool asks it nothing, so PgBouncer's rules are
 * derived from PostgreSQL's rules and roles (ADR 62). The orchestrator uses the same functions for its notices. Open {@link PooledLogin} first.
 */
@NullMarked
package io.matriarch.agent.internal.access;

import org.jspecify.annotations.NullMarked;
