/** Checkers that no commit, WAL or data directory is lost beyond what was declared or decided. Open {@link LossWithinRpo} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.wal;

import org.jspecify.annotations.NullMarked;
