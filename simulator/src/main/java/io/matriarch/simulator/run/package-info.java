/**
 * The modes of matriarch simulate: seed ranges, the gate with its budget, replays, live runs and self-tests. Start with
 * SeedRun, then Gate.
 */
@NullMarked
package io.matriarch.simulator.run;

import org.jspecify.annotations.NullMarked;
