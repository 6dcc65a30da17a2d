/**
 * Virtual time: the clock, the queue of scheduled events, and seeded random streams. One thread, no Akka, no real
 * clock. Open VirtualTime first.
 */
@NullMarked
package io.matriarch.simulator.time;

import org.jspecify.annotations.NullMarked;
