/** Prints the events of one trial for people, as simulate --replay does. Start with TracePrinter. */
@NullMarked
package io.matriarch.simulator.trace;

import org.jspecify.annotations.NullMarked;
