package io.matriarch.simulator.postgres;

import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The agent's stop of a server: fast, then immediate, then SIGKILL. As in production, a standby that does not take its
 * WAL is left behind once another has all of it.
 */
final class EscalatingStop {

    private static final long LAGGARD_GRACE_NANOS = 1_000_000_000L;
    private static final long LAST_MOMENT_NANOS = 500_000_000L;
    private static final long BETWEEN_CHECKS_NANOS = 100_000_000L;
    private static final long IMMEDIATE_TIMEOUT_NANOS = 2_000_000_000L;
    private static final long IMMEDIATE_NANOS = 15_000_000L;

    private final AgentSide agent;
    private final VirtualServer server;
    private final Consumer<WorkResult> done;
    private final long deadlineNanos;
    private final int sendersBefore;
    private long someFinishedNanos = Long.MAX_VALUE;
    private boolean over;

    private EscalatingStop(AgentSide agent, Duration timeout, Consumer<WorkResult> done) {
        this.agent = agent;
        this.server = agent.server;
        this.done = done;
        deadlineNanos = agent.machine.localNanos() + timeout.toNanos();
        sendersBefore = server.senders.size();
    }

    static void begin(AgentSide agent, Duration timeout, Consumer<WorkResult> done) {
        agent.endedOnPurpose = true;
        if (!agent.server.isRunning()) {
            Killing.begin(agent, done);
            return;
        }
        agent.activity = ServerState.STOPPING;
        var shutdown = new EscalatingStop(agent, timeout, done);
        agent.server.onExit(agent.guarded(shutdown::finish));
        agent.server.shutdown.request();
        shutdown.check();
    }

    private void finish() {
        if (!over) {
            over = true;
            Killing.begin(agent, result -> {
                agent.activity = null;
                done.accept(result);
            });
        }
    }

    private void check() {
        if (over) {
            return;
        }
        var now = agent.machine.localNanos();
        if (now >= deadlineNanos) {
            shutDownImmediately();
            return;
        }
        var left = server.senders.size();
        if (someFinishedNanos == Long.MAX_VALUE && left < sendersBefore) {
            someFinishedNanos = now;
        }
        var graceIsOver = someFinishedNanos != Long.MAX_VALUE && now - someFinishedNanos >= LAGGARD_GRACE_NANOS;
        if (left > 0 && (graceIsOver || deadlineNanos - now < LAST_MOMENT_NANOS) && server.isShutDownOnDisk()) {
            server.whenActing(() -> server.senders.endAll("terminating connection due to administrator command"));
        }
        agent.after(Math.min(BETWEEN_CHECKS_NANOS, deadlineNanos - now), this::check);
    }

    private void shutDownImmediately() {
        if (!server.isHung() && !server.machine.fsyncIsStalled()) {
            server.after(IMMEDIATE_NANOS, () -> server.end("immediate shutdown"));
        }
        agent.after(IMMEDIATE_TIMEOUT_NANOS, this::finish);
    }
}
