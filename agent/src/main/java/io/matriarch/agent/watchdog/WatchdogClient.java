package io.matriarch.agent.watchdog;

import io.matriarch.agent.deadman.WatchdogDeadline;
import java.util.function.LongConsumer;

/** The agent's view of the watchdog process, which fences the server at its write deadline when the agent cannot. */
public interface WatchdogClient extends AutoCloseable {

    /**
     * Connects to the watchdog, and starts one if none runs.
     *
     * @param acknowledged gets, from any thread, each deadline that the watchdog enforces; none from before it was last
     *     disarmed
     * @return the previous agent's last order
     */
    WatchdogDeadline begin(LongConsumer acknowledged);

    /** Replaces the deadline. Returns at once. */
    void update(WatchdogDeadline watchdogDeadline);

    /** Keeps the server frozen until then, whatever its deadline. A past moment ends that freeze. Returns at once. */
    void freezeUntil(long untilNanos);

    /** Whether a watchdog process is connected and has acknowledged a deadline that still applies. */
    boolean isGuarding();

    /** Disconnects. The last order stays in force. */
    @Override
    void close();
}
