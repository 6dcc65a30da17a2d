/** Checkers of when a primary is replaced, by which candidate, and how soon. Open {@link TheBestIsPromoted} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.failover;

import org.jspecify.annotations.NullMarked;
