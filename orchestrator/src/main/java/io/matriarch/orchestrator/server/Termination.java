package io.matriarch.orchestrator.server;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The end of an actor system. Akka waits for its actors without a limit, and a removed orchestrator has to exit to be restarted. */
final class Termination {
    private Termination() {}

    /** Completes when the system has stopped, or the last phase of its shutdown has timed out, by default after 10 s. */
    static CompletionStage<Done> of(ActorSystem<?> system) {
        var ended = new CompletableFuture<Done>();
        var shutdown = CoordinatedShutdown.get(system);
        system.getWhenTerminated().thenAccept(ended::complete);
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "limit-termination", () -> {
            // A second call starts nothing, and returns the shutdown that is under way.
            shutdown.runAll(CoordinatedShutdown.unknownReason()).thenAccept(ended::complete);
            return CompletableFuture.completedFuture(Done.done());
        });
        return ended;
    }
}
