/** The watchdog's rule, which the simulator runs too, and the check that a server is frozen. Open {@code WatchdogRule} first. */
@NullMarked
package io.matriarch.agent.deadman.internal;

import org.jspecify.annotations.NullMarked;
