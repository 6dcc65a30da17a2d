package io.matriarch.orchestrator.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.orchestrator.event.EventTypes;
import io.matriarch.orchestrator.testing.Sites;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.projection.Subscriptions;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class WebhookSenderTest {

    /** The example of the Standard Webhooks libraries. */
    private static final SigningKey KEY = new SigningKey(new Secret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"));

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final Instant AT = Instant.parse("2026-01-01T00:00:00Z");

    private record Request(Headers headers, String body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Integer> statuses = new LinkedBlockingQueue<>();
    private final List<Long> pauses = new ArrayList<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final HttpClient client = HttpClient.newHttpClient();
    private Instant now = AT;

    WebhookSenderTest() throws IOException {
        server.createContext("/", exchange -> {
            requests.add(new Request(
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(Objects.requireNonNullElse(statuses.poll(), 204), -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.stop(0);
    }

    private WebhookSender sender(Optional<EventTypes> events, List<ClusterName> clusters) {
        var url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new WebhookSender(new Webhook("pager", url, KEY, events, clusters), client, () -> now, delay -> {
            pauses.add(delay.toSeconds());
            now = now.plus(delay);
        });
    }

    private static Subscriptions.Item item(ClusterName cluster, long sequence, ClusterEvent event) {
        return new Subscriptions.Item(cluster, new EventLog.Entry(sequence, event));
    }

    @Test
    void servesTheMetricThatTheAlertNames(@TempDir Path directory) {
        var pager = sender(Optional.empty(), List.of()).webhook();
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var journal = JournalDatabase.open(JournalConfig.inFile(directory.resolve("journal")));
                var webhooks = new Webhooks(List.of(pager), journal.dataSource(), () -> now, _ -> {})) {
            webhooks.bindTo(registry);

            assertThat(registry.scrape()).contains("matriarch_webhook_failing_seconds{webhook=\"pager\"} 0");
        }
    }

    @Test
    void signsAsTheStandardSays() {
        assertThat(KEY.sign("msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, "{\"test\": 2432232314}".getBytes(UTF_8)))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    @Test
    void repeatsTheSameEventWithAFreshSignatureUntilItIsAccepted() throws InterruptedException {
        statuses.addAll(List.of(500, 404, 307, 429, 410, 503, 503, 503));
        var sender = sender(Optional.empty(), List.of());

        sender.handle(item(CLUSTER, 7, new ClusterResumed(AT)));

        assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
        assertThat(requests).hasSize(9).allSatisfy(request -> {
            assertThat(request.headers().getFirst("webhook-id")).isEqualTo("pg-test_7_1767225600000");
            assertThat(request.body())
                    .startsWith(
                            "{\"type\":\"cluster-resumed\",\"timestamp\":\"2026-01-01T00:00:00Z\",\"cluster\":\"pg-test\",\"sequence\":7,\"text\":\"pg-test: ")
                    .contains("\"data\":{\"sequence\":7,");
        });
        var last = requests.getLast();
        assertThat(last.headers().getFirst("webhook-timestamp")).isEqualTo(Long.toString(now.getEpochSecond()));
        assertThat(last.headers().getFirst("webhook-signature"))
                .isEqualTo(KEY.sign(
                        "pg-test_7_1767225600000",
                        now.getEpochSecond(),
                        last.body().getBytes(UTF_8)));
        assertThat(sender.failingFor()).isZero();
    }

    @Test
    void sendsOnlyTheChosenEventsOfTheChosenClusters() throws InterruptedException {
        var sender = sender(Optional.of(EventTypes.parse("failover,cluster-paused")), List.of(CLUSTER));

        sender.handle(item(CLUSTER, 1, new ClusterResumed(AT)));
        sender.handle(item(new ClusterName("other"), 2, new ClusterPaused(AT)));
        sender.handle(item(CLUSTER, 3, new ClusterPaused(AT)));

        assertThat(requests)
                .singleElement()
                .extracting(Request::body)
                .asString()
                .contains("\"sequence\":3");
    }

    @Test
    void theStepsOfASiteSwitchAreNoFailovers() throws InterruptedException {
        var sender = sender(Optional.of(EventTypes.parse("failover")), List.of());

        for (var event : Sites.demotion()) {
            sender.handle(item(Sites.EAST, 1, event));
        }
        sender.handle(item(Sites.EAST, 2, Sites.started(Sites.EAST, 5, 30)));

        assertThat(requests)
                .singleElement()
                .extracting(Request::body)
                .asString()
                .contains("\"sequence\":2");
    }
}
