/**
 * Compares the local WAL with an upstream's, and repairs, rewinds, clones or initializes the data directory. Start with
 * TimelineComparison and Rewinder.
 */
@NullMarked
package io.matriarch.agent.rejoin;

import org.jspecify.annotations.NullMarked;
