/**
 * {@code simulate --live --profile operations}: rounds of one operation and one fault each, on the real servers of a lab.
 *
 * <p>Uses the product only as an operator does, through its HTTP API, its command line and SQL. Open {@code Round} first. {@code RoundPlan},
 * {@code Ledger}, {@code DataChecks} and {@code Availability} do no I/O.
 */
@NullMarked
package io.matriarch.simulator.rounds.internal;

import org.jspecify.annotations.NullMarked;
