package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client relies on when it goes from one orchestrator to the next. */
@Timeout(60)
class SeveralServersTest {

    private static final String RESUME = "/v1/clusters/pg-test/resume";

    private final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @Test
    void aRepeatedRequestWaitsForTheResponseOfTheFirstServer() throws Exception {
        try (var api = TestApi.start();
                var peer = api.peer()) {
            var first = startHeldCommand(api);
            var second = send(peer);
            proceed.complete(null);

            assertThat(second.get().status()).isEqualTo(200);
            assertThat(second.get().header("Content-Type"))
                    .isEqualTo(first.get().header("Content-Type"));
            assertThat(second.get().json()).isEqualTo(first.get().json());
            assertThat(api.clusters.commands()).hasSize(1);
        }
    }

    @Test
    void aRequestThatFoundNoJournalMayBeRepeatedWithItsKey() throws Exception {
        try (var api = TestApi.start()) {
            api.clusters.react((_, _) -> CompletableFuture.failedStage(
                    new JournalException("cannot read", new SQLException("I/O error", "08006"))));
            assertThat(send(api).get().code()).isEqualTo("server-not-ready");

            api.clusters.react((_, _) -> accept(api));
            assertThat(send(api).get().status()).isEqualTo(200);
        }
    }

    @Test
    void stoppingWaitsForARunningCommand() throws Exception {
        try (var api = TestApi.start()) {
            var running = startHeldCommand(api);
            var stopped = api.server().stop().toCompletableFuture();
            // Longer than open connections are given.
            assertThat(stopped.copy()).failsWithin(Duration.ofMillis(1_500));
            proceed.complete(null);
            assertThat(running.get().status()).isEqualTo(200);
            stopped.get();
        }
    }

    private FutureTask<TestApi.Reply> startHeldCommand(TestApi api) {
        api.clusters.react((_, _) -> {
            arrived.complete(null);
            return proceed.thenCompose(_ -> accept(api));
        });
        var reply = send(api);
        arrived.join();
        return reply;
    }

    private static CompletionStage<CommandAnswer> accept(TestApi api) {
        return api.clusters.accepted(TestApi.CLUSTER, null, new ClusterResumed(TestApi.START.plusSeconds(9)));
    }

    private static FutureTask<TestApi.Reply> send(TestApi api) {
        var reply = new FutureTask<>(() -> api.post(RESUME, "{}", "Idempotency-Key", "k-1"));
        Thread.ofVirtual().start(reply);
        return reply;
    }
}
