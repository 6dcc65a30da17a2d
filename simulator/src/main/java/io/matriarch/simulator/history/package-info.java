/**
 * The events of a trial as an observer of the whole simulation sees them, and the faults and timelines derived from
 * them. It knows no checker. Start with TraceEvent.
 */
@NullMarked
package io.matriarch.simulator.history;

import org.jspecify.annotations.NullMarked;
