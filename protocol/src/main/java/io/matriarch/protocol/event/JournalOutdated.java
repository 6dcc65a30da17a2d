package io.matriarch.protocol.event;

import io.matriarch.protocol.evidence.Evidence;
import java.time.Instant;
import java.util.List;

/** A host has a configuration that this journal has not issued. Nothing is decided or sent to the agents until {@link ClusterAdopted}. */
public record JournalOutdated(List<Evidence> evidence, Instant at) implements ClusterEvent {

    public JournalOutdated {
        evidence = List.copyOf(evidence);
    }
}
