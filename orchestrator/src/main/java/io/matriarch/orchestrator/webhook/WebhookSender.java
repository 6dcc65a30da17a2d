package io.matriarch.orchestrator.webhook;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.persistence.projection.Subscriptions;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Posts events to one endpoint, one at a time, and retries each until the answer is 2xx. No event is dropped. */
final class WebhookSender implements Subscriptions.Subscriber {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(WebhookSender.class);
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(1);

    private final Webhook webhook;
    private final InstantSource clock;
    private final Pause pause;
    private final HttpClient client;
    private final Map<ClusterName, EventNarrator> narrators = new TreeMap<>();
    private volatile Optional<Instant> failingSince = Optional.empty();

    WebhookSender(Webhook webhook, HttpClient client, InstantSource clock, Pause pause) {
        this.webhook = webhook;
        this.client = client;
        this.clock = clock;
        this.pause = pause;
    }

    Webhook webhook() {
        return webhook;
    }

    /** The time since the current event first failed; zero if none is failing. */
    Duration failingFor() {
        return failingSince
                .map(since -> Duration.between(since, clock.instant()))
                .orElse(Duration.ZERO);
    }

    @Override
    public void handle(Subscriptions.Item item) throws InterruptedException {
        // The narrator has to see every event, to name the task that a later one ends.
        var narrator = narrators.computeIfAbsent(item.cluster(), _ -> new EventNarrator());
        var sentence = narrator.sentence(item.entry().event());
        // A subscriber to failover events is not paged for the steps of a site switch.
        if (webhook.wants(item)
                && (webhook.events().isEmpty()
                        || !narrator.isSiteTransition(item.entry().event()))) {
            try {
                deliver(id(item), body(item, sentence));
            } finally {
                failingSince = Optional.empty();
            }
        }
    }

    /** With the event's time, because a journal that was restored from a backup uses sequence numbers again. */
    private static String id(Subscriptions.Item item) {
        return item.cluster() + "_" + item.entry().sequence() + "_"
                + item.entry().event().at().toEpochMilli();
    }

    private static byte[] body(Subscriptions.Item item, String sentence) {
        var event = EventBody.of(item.entry());
        var body = event.objectNode()
                .put("type", event.path("type").asText())
                .put("timestamp", event.path("at").asText())
                .put("cluster", item.cluster().value())
                .put("sequence", item.entry().sequence())
                .put("text", item.cluster() + ": " + sentence);
        return body.set("data", event).toString().getBytes(StandardCharsets.UTF_8);
    }

    private void deliver(String id, byte[] body) throws InterruptedException {
        var delay = FIRST_DELAY;
        for (var failure = post(id, body); failure.isPresent(); failure = post(id, body)) {
            failingSince = Optional.of(failingSince.orElseGet(clock::instant));
            LOG.warn(
                    "{}: event {} was not accepted ({}); next attempt in {} s",
                    webhook,
                    id,
                    failure.get(),
                    delay.toSeconds());
            pause.pause(delay);
            delay = Collections.min(List.of(delay.multipliedBy(2), LONGEST_DELAY));
        }
        if (failingSince.isPresent()) {
            LOG.info(
                    "{}: event {} was accepted after {} s",
                    webhook,
                    id,
                    failingFor().toSeconds());
        }
    }

    /** Why it failed; empty if it was accepted. */
    private Optional<String> post(String id, byte[] body) throws InterruptedException {
        var now = clock.instant().getEpochSecond();
        var request = HttpRequest.newBuilder(webhook.url())
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .header("User-Agent", "Matriarch")
                .header("webhook-id", id)
                .header("webhook-timestamp", Long.toString(now))
                .header("webhook-signature", webhook.key().sign(id, now, body))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        try {
            // The timeout ends with the headers, so the body is not waited for.
            var response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            response.body().close();
            return response.statusCode() / 100 == 2 ? Optional.empty() : Optional.of("HTTP " + response.statusCode());
        } catch (HttpTimeoutException late) {
            return Optional.of("no response within %d s".formatted(TIMEOUT.toSeconds()));
        } catch (ConnectException refused) {
            return Optional.of("cannot connect to " + webhook.url().getHost());
        } catch (IOException failed) {
            return Optional.of(failed.toString());
        }
    }
}
