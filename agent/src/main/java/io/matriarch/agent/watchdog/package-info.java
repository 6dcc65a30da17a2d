/**
 * The agent's side of the watchdog process: it starts that process, sends it the write deadline, and fences PostgreSQL
 * itself if the watchdog fails to. It does not decide the deadline. Start with WatchdogLink.
 */
@NullMarked
package io.matriarch.agent.watchdog;

import org.jspecify.annotations.NullMarked;
