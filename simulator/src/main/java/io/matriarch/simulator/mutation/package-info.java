/**
 * Rewrites byte code while classes are loaded, so that a bug can be planted without touching production code. It knows
 * nothing of trials or of particular bugs. Open Mutation first, then Rewriting.
 */
@NullMarked
package io.matriarch.simulator.mutation;

import org.jspecify.annotations.NullMarked;
