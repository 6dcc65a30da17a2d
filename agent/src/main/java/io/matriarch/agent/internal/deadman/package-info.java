/** Starts the watchdog process and gives it the write deadline. Open {@link WatchdogLink} first. */
@NullMarked
package io.matriarch.agent.internal.deadman;

import org.jspecify.annotations.NullMarked;
