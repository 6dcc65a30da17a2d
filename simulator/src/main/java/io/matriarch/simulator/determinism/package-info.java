/** Checks that a seed gives the same trace in a second JVM. Start with DeterminismCheck. */
@NullMarked
package io.matriarch.simulator.determinism;

import org.jspecify.annotations.NullMarked;
