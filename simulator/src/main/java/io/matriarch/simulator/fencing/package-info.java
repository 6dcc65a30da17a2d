/**
 * Checkers that only one primary accepts writes: the leader key, epochs, write deadlines and freezes. Start with
 * WritableOnlyUntilDeadline.
 */
@NullMarked
package io.matriarch.simulator.fencing;

import org.jspecify.annotations.NullMarked;
