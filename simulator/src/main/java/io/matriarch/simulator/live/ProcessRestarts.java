package io.matriarch.simulator.live;

import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Kills agents and watchdogs, and records when they are replaced, so that checkers know how long a server was
 * unguarded.
 */
final class ProcessRestarts {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Lab lab;
    private final LiveTrace observations;

    ProcessRestarts(Lab lab, LiveTrace observations) {
        this.lab = lab;
        this.observations = observations;
    }

    void killAgent(LabHost host) {
        host.killAgent();
        observations.note(new TraceEvent.AgentEnded(host.instance(), "killed"));
        whenever(host::hasAgent, new TraceEvent.AgentStarted(host.instance()));
    }

    void killWatchdog(LabHost host) {
        host.killWatchdog();
        observations.note(new TraceEvent.DeadmanKilled(host.instance()));
        whenever(host::hasWatchdog, new TraceEvent.DeadmanReplaced(host.instance()));
    }

    private void whenever(BooleanSupplier isThere, TraceEvent traceEvent) {
        Thread.ofPlatform().daemon().name("reappearance").start(() -> {
            try {
                if (lab.time().await(LIMIT, isThere)) {
                    observations.note(traceEvent);
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
