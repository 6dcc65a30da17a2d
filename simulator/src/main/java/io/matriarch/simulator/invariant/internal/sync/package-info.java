/** Checkers of the synchronous standbys. Open {@link AcknowledgedWritesAreReplicated} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.sync;

import org.jspecify.annotations.NullMarked;
