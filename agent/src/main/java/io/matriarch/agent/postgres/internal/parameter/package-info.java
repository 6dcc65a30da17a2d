/**
 * PostgreSQL's parameters: defaults for the host, declared values, ALTER SYSTEM and pending restarts. Open
 * {@link DeclaredParameters} first.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.parameter;

import org.jspecify.annotations.NullMarked;
