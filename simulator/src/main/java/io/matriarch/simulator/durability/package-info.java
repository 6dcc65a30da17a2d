/**
 * Checkers that acknowledged commits survive: synchronous standbys, pg_rpo, WAL and data directories. Start with
 * LossWithinRpo.
 */
@NullMarked
package io.matriarch.simulator.durability;

import org.jspecify.annotations.NullMarked;
