/** Checkers that the journal is complete and accurate. Open {@link ReplayIsLiveState} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.journal;

import org.jspecify.annotations.NullMarked;
