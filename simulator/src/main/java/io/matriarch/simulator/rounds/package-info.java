/**
 * Runs operations on a real cluster, each with one fault while clients write, and checks the data afterwards. Start
 * with OperationRounds.
 */
@NullMarked
package io.matriarch.simulator.rounds;

import org.jspecify.annotations.NullMarked;
