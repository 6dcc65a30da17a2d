/**
 * Runs trials: builds a simulated cluster, injects the planned faults, plays the operator and collects the result.
 * Start with Trial.
 */
@NullMarked
package io.matriarch.simulator.trial;

import org.jspecify.annotations.NullMarked;
