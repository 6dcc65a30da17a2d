package io.matriarch.simulator.live;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.OrchestratorApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends an operator's commands, each on its own thread because an answer can take long. */
final class LiveOperator {

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);
    private static final int ATTEMPTS = 20;

    private final OrchestratorApi api;
    private final LiveTrace observations;
    private final List<Thread> under = new ArrayList<>();

    LiveOperator(OrchestratorApi api, LiveTrace observations) {
        this.api = api;
        this.observations = observations;
    }

    void switchover() {
        give(new ClusterCommand.Switchover(Optional.empty()), 1, api::switchover);
    }

    void forceFailover() {
        give(new ClusterCommand.Failover(Optional.empty(), true), 1, api::forceFailover);
    }

    void pause() {
        give(new ClusterCommand.Pause(), 1, api::pause);
    }

    /** Retries until the orchestrator accepts it. */
    void resume() {
        give(new ClusterCommand.Resume(), ATTEMPTS, api::resume);
    }

    void restart(InstanceId instance) {
        give(new ClusterCommand.Restart(instance), 1, () -> api.restart(instance));
    }

    void reinit(InstanceId instance) {
        give(new ClusterCommand.Reinit(instance), 1, () -> api.reinit(instance));
    }

    private void give(ClusterCommand command, int attempts, Runnable call) {
        observations.note(new TraceEvent.CommandGiven(command));
        under.add(Thread.ofPlatform().daemon().name("operator").start(() -> {
            var complaint = "";
            for (var attempt = 0; attempt < attempts; attempt++) {
                try {
                    call.run();
                    observations.note(new TraceEvent.CommandAnswered(command, true, ""));
                    return;
                } catch (InstallationFailure refused) {
                    complaint = refused.sentence();
                }
            }
            observations.note(new TraceEvent.CommandAnswered(command, false, complaint));
        }));
    }

    /** Waits for the answers to all commands. */
    void finish() throws InterruptedException {
        for (var thread : under) {
            thread.join(ANSWER_TIMEOUT);
        }
    }
}
