/**
 * The interface of a checker, and what checkers remember of a trial together. It knows no particular checker. Open {@link Scene}
 * first.
 */
@NullMarked
package io.matriarch.simulator.invariant.internal.scene;

import org.jspecify.annotations.NullMarked;
