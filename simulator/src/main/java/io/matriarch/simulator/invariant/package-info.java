/**
 * The invariants, their exemptions, and the observed state that all checkers share. It knows no single checker. Start
 * with Invariant, then Checker.
 */
@NullMarked
package io.matriarch.simulator.invariant;

import org.jspecify.annotations.NullMarked;
