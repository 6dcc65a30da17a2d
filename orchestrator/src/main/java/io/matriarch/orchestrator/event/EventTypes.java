package io.matriarch.orchestrator.event;

import io.matriarch.persistence.evolution.Manifest;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A choice of event types.
 *
 * @param names as in the {@code type} of an event's JSON
 */
public record EventTypes(List<String> names) {

    /**
     * Reads {@code leader-suspected,failover}: whole names, or their first words, which stand for all that begin so.
     *
     * @throws IllegalArgumentException when a word matches no type
     */
    public static EventTypes parse(String text) {
        var known =
                EventManifests.current().stream().map(Manifest::name).sorted().toList();
        var names = new ArrayList<String>();
        for (var word : text.split(",", -1)) {
            var matching = known.stream()
                    .filter(name -> (name + "-").startsWith(word.strip() + "-"))
                    .toList();
            if (matching.isEmpty()) {
                throw new IllegalArgumentException(
                        "expected an event type such as failover-started, or its first word: "
                                + known.stream()
                                        .map(name -> name.replaceFirst("-.*", ""))
                                        .distinct()
                                        .collect(Collectors.joining(", ")));
            }
            names.addAll(matching);
        }
        return new EventTypes(List.copyOf(names));
    }

    public boolean contains(ClusterEvent event) {
        return names.contains(EventManifests.of(event).name());
    }
}
