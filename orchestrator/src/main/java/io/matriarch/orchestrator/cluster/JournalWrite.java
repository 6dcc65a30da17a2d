package io.matriarch.orchestrator.cluster;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.function.Consumer;

/**
 * Events that a {@link ClusterActor} has to persist.
 *
 * @param afterwards is called with the new state once they are in the journal
 */
record JournalWrite(List<ClusterEvent> events, Consumer<ClusterState> afterwards) {

    static final JournalWrite NONE = of(List.of());

    static JournalWrite of(List<ClusterEvent> events) {
        return new JournalWrite(events, _ -> {});
    }

    boolean isEmpty() {
        return events.isEmpty();
    }
}
