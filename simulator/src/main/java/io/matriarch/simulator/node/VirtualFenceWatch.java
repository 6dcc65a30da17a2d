package io.matriarch.simulator.node;

import io.matriarch.simulator.postgres.VirtualPostgres;
import java.time.Duration;
import java.util.Optional;

/**
 * The agent's thread that kills PostgreSQL if the watchdog process has not frozen it. Like the production {@code
 * FenceWatch}, it dies and freezes with the agent.
 */
final class VirtualFenceWatch {

    private static final long WATCHDOG_GOES_FIRST = Duration.ofMillis(100).toNanos();
    private static final long BETWEEN_KILLS = Duration.ofMillis(200).toNanos();

    private static final long WATCHDOG_STARTS = Duration.ofSeconds(1).toNanos();

    private final VirtualAgent agent;
    private final AgentEnvironment host;
    private final NodeClock.Timer timer;
    private Optional<Long> deadlineNanos = Optional.empty();
    private boolean killing;
    private boolean ranBefore;
    private long killsFromNanos;

    VirtualFenceWatch(VirtualAgent agent, AgentEnvironment host) {
        this.agent = agent;
        this.host = host;
        timer = host.clock().timer(() -> agent.execute(this::check));
    }

    /** Sets the write deadline; empty if there is none to enforce. */
    void moveDeadline(Optional<Long> untilNanos) {
        deadlineNanos = untilNanos;
        ranBefore &= untilNanos.filter(until -> until <= host.clock().nanos()).isPresent();
        if (!killing && !ranBefore) {
            await();
        }
    }

    void begin() {
        killsFromNanos = host.clock().nanos() + WATCHDOG_STARTS;
    }

    void end() {
        timer.unset();
    }

    private void await() {
        if (deadlineNanos.isPresent()) {
            timer.set(deadlineNanos.get() + WATCHDOG_GOES_FIRST);
        } else {
            timer.unset();
        }
    }

    private void check() {
        if (killing || deadlineNanos.isEmpty()) {
            return;
        }
        if (host.clock().nanos() < deadlineNanos.get() + WATCHDOG_GOES_FIRST) {
            await();
            return;
        }
        var runs = host.postgres().isRunning() && !host.postgres().isFrozen();
        if (!runs || !ranBefore || host.clock().nanos() < killsFromNanos) {
            ranBefore = runs;
            timer.set(host.clock().nanos() + BETWEEN_KILLS);
            return;
        }
        killing = true;
        host.postgres().kill(VirtualPostgres.WATCH, _ -> agent.execute(this::killed));
    }

    private void killed() {
        killing = false;
        timer.set(host.clock().nanos() + BETWEEN_KILLS);
        agent.tick();
    }
}
