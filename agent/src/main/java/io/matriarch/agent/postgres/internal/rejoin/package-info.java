/** Compares a member with its upstream, and fetches what a rewind or a clone needs. Open {@link Comparison} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.rejoin;

import org.jspecify.annotations.NullMarked;
