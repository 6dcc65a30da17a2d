/**
 * The invariants, the list of their checkers, and the checkers that a cluster recovers and does what it is told. The other checkers are below
 * {@code internal}, by subject.
 *
 * <p>Open {@link Invariant} first, then {@link Checkers}.
 */
@NullMarked
package io.matriarch.simulator.invariant;

import org.jspecify.annotations.NullMarked;
