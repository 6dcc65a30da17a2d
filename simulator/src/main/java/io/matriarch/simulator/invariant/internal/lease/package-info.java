/** Checkers of the leader key, epochs, the write deadline and fencing. Open {@link OnePrimaryAtATime} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.lease;

import org.jspecify.annotations.NullMarked;
