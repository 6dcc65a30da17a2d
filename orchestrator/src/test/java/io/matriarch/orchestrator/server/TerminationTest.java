package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TerminationTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void endsAlthoughAnActorDoesNotStop() {
        var busy = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        var system = ActorSystem.create(
                Behaviors.<String>receiveMessage(_ -> {
                    busy.complete(true);
                    released.join();
                    return Behaviors.same();
                }),
                "stuck",
                ConfigFactory.parseString("akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 10ms")
                        .withFallback(ConfigFactory.defaultReference()));
        try {
            var ended = Termination.of(system);
            system.tell("block");
            assertThat(busy).succeedsWithin(LIMIT);
            assertThat(ended).isNotDone();

            system.terminate();

            assertThat(ended).succeedsWithin(LIMIT);
            assertThat(system.getWhenTerminated()).isNotDone();
        } finally {
            released.complete(true);
        }
    }
}
