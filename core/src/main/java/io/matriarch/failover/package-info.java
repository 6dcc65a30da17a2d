/**
 * Which standby is promoted, when, and why not: pure functions of state, observations and time.
 *
 * <p>No Akka, no clock, no I/O, and no cycle between its classes. Open {@code FailoverPolicy} first, which assesses the primary;
 * {@code FailoverDecision} builds the event that records a failover.
 */
@NullMarked
package io.matriarch.failover;

import org.jspecify.annotations.NullMarked;
