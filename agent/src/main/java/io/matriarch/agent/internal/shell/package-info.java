/** Keeps slow and failing work away from the agent's loop, and decides nothing about PostgreSQL. Open {@link Failures} first. */
@NullMarked
package io.matriarch.agent.internal.shell;

import org.jspecify.annotations.NullMarked;
