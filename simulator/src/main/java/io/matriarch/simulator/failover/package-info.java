/**
 * Checkers of failovers and switchovers: whether one was justified, whom it promoted, and how long it took. Start with
 * TheBestIsPromoted.
 */
@NullMarked
package io.matriarch.simulator.failover;

import org.jspecify.annotations.NullMarked;
