/**
 * The catalogue of planted bugs, the hooks that they call, and the trials that must detect each of them. Production
 * code knows nothing of it. Open Mutant first, then KnownMutants and Mutants.
 */
@NullMarked
package io.matriarch.simulator.mutant;

import org.jspecify.annotations.NullMarked;
