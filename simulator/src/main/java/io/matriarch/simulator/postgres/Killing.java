package io.matriarch.simulator.postgres;

import io.matriarch.agent.state.WorkResult;
import java.util.function.Consumer;

/** Kills all processes of a server and waits until none is left. */
final class Killing {

    /** How long an agent waits for the last one. */
    private static final long TIMEOUT_NANOS = 10_000_000_000L;
    /** How long fencing over SSH waits for the last one. */
    static final long FENCE_TIMEOUT_NANOS = 2_000_000_000L;

    private static final long POLL_NANOS = 20_000_000L;
    /** The duration of a kill that finds no process. */
    private static final long SEARCH_NANOS = 5_000_000L;

    private Killing() {}

    static void begin(AgentSide agent, Consumer<WorkResult> done) {
        begin(agent, TIMEOUT_NANOS, done);
    }

    /** The kill continues, and calls {@code done}, even if the agent exits. */
    static void begin(AgentSide agent, long timeoutNanos, Consumer<WorkResult> done) {
        agent.kills++;
        var machine = agent.machine;
        if (!agent.server.isRunning()) {
            machine.after(SEARCH_NANOS, () -> await(agent, timeoutNanos, done));
            return;
        }
        var takes = machine.draw(machine.calibration.kill());
        machine.after(takes / 2, () -> agent.server.end("killed"));
        machine.after(takes, () -> await(agent, timeoutNanos, done));
    }

    private static void await(AgentSide agent, long leftNanos, Consumer<WorkResult> done) {
        if (agent.server.isRunning()) {
            // It was being started while it was killed.
            agent.server.end("killed");
        }
        if (!agent.server.lingers()) {
            done.accept(AgentSide.done());
        } else if (leftNanos <= 0) {
            done.accept(AgentSide.timedOut("still alive after SIGKILL"));
        } else {
            agent.machine.after(POLL_NANOS, () -> await(agent, leftNanos - POLL_NANOS, done));
        }
    }
}
