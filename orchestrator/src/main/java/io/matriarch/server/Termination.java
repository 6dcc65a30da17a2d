package io.matriarch.server;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The end of an actor system. Akka waits for its actors without a limit, and a removed orchestrator has to exit to be restarted. */
final class Termination {
    private Termination() {}

    /** Completes when the system has stopped, or {@code limit} after its shutdown has nothing left to do but stop the actors. */
    static CompletionStage<Done> of(ActorSystem<?> system, Duration limit) {
        var ended = new CompletableFuture<Done>();
        system.getWhenTerminated().thenAccept(ended::complete);
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "limit-termination", () -> {
                    CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS)
                            .execute(() -> ended.complete(Done.done()));
                    return CompletableFuture.completedFuture(Done.done());
                });
        return ended;
    }
}
