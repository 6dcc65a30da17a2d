/**
 * Measures the write outages and the data loss that clients see, and says when pg_rto does not apply. Start with
 * Outages.
 */
@NullMarked
package io.matriarch.simulator.sla;

import org.jspecify.annotations.NullMarked;
