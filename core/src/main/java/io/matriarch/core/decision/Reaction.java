package io.matriarch.core.decision;

import io.matriarch.core.failover.Assessment.Need;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What follows from the observations.
 *
 * @param events to persist; the work on the hosts follows from the state that they lead to
 * @param needs what has to be asked or done so that the policy can go on; harmless when repeated
 */
public record Reaction(List<ClusterEvent> events, SortedSet<Need> needs) {

    public Reaction {
        events = List.copyOf(events);
        // It is mostly empty, and a reaction is made for each message.
        needs = needs.isEmpty()
                ? Collections.emptySortedSet()
                : Collections.unmodifiableSortedSet(new TreeSet<>(needs));
    }

    public static Reaction none() {
        return new Reaction(List.of(), Collections.emptySortedSet());
    }

    public static Reaction of(ClusterEvent... events) {
        return new Reaction(List.of(events), Collections.emptySortedSet());
    }
}
