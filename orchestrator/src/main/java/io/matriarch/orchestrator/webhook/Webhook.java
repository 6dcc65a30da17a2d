package io.matriarch.orchestrator.webhook;

import io.matriarch.orchestrator.event.EventTypes;
import io.matriarch.persistence.projection.Subscriptions;
import io.matriarch.protocol.id.ClusterName;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * One entry of {@code matriarch.webhooks}.
 *
 * @param name under which its offsets are stored
 * @param url may hold a token, so it is never shown
 * @param events empty for all
 * @param clusters empty for all
 */
public record Webhook(String name, URI url, SigningKey key, Optional<EventTypes> events, List<ClusterName> clusters) {

    public Webhook {
        clusters = List.copyOf(clusters);
    }

    boolean wants(Subscriptions.Item item) {
        return (clusters.isEmpty() || clusters.contains(item.cluster()))
                && events.map(types -> types.contains(item.entry().event())).orElse(true);
    }

    @Override
    public String toString() {
        return "webhook " + name;
    }
}
