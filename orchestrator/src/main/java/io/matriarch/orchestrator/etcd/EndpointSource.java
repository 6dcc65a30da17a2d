package io.matriarch.orchestrator.etcd;

import io.matriarch.etcd.client.EtcdConnection;
import java.util.List;

/**
 * Whether {@code matriarch.etcd.endpoints} or the inventory's group names a cluster's endpoints: the one that has changed last. A group that has
 * never had an endpoint in common with the setting is ignored. Stored as JSON.
 */
record EndpointSource(List<String> configured, List<String> group, boolean groupWins) {

    static final EndpointSource NONE = new EndpointSource(List.of(), List.of(), false);

    EndpointSource next(List<String> configuredNow, List<String> groupNow) {
        var changed = !group.equals(groupNow)
                && (EtcdConnection.overlap(configured, group) || EtcdConnection.overlap(configured, groupNow));
        return configuredNow.isEmpty()
                ? NONE
                : new EndpointSource(
                        configuredNow,
                        groupNow,
                        configured.equals(configuredNow) && !groupNow.isEmpty() && (groupWins || changed));
    }

    /**
     * The endpoints to use instead of {@code matriarch.etcd.endpoints}. An inventory cannot declare {@code https}, so
     * the scheme is kept.
     */
    List<String> endpoints() {
        var encrypted = configured.stream().anyMatch(url -> url.startsWith("https:"));
        return groupWins
                ? group.stream()
                        .map(url -> encrypted ? url.replaceFirst("^http:", "https:") : url)
                        .toList()
                : configured;
    }
}
