package io.matriarch.persistence.audit;

import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;

/** Reads the journal without Akka. Calls block, so actors must not make them. */
public interface EventLog {

    /** Every cluster that ever had an event, removed ones included. */
    SortedSet<ClusterName> clusters();

    /** At most {@code limit} events with sequence numbers from {@code fromSequence} (1 is the first) on, in order. */
    List<Entry> read(ClusterName cluster, long fromSequence, int limit);

    /** The state after the event with number {@code sequence}, or after the last when there are fewer. */
    StateAt at(ClusterName cluster, long sequence);

    /** The last snapshot up to the event with number {@code sequence}; empty if there is none, or that one cannot be read. */
    Optional<StateAt> snapshot(ClusterName cluster, long sequence);

    /** Whether the state after any event satisfies {@code condition}. */
    default boolean anyState(ClusterName cluster, Predicate<ClusterState> condition) {
        var pageSize = 500;
        var state = ClusterState.unknown(cluster);
        for (var page = read(cluster, 1, pageSize);
                !page.isEmpty();
                page = read(cluster, page.getLast().sequence() + 1, pageSize)) {
            for (var entry : page) {
                state = state.evolve(entry.event());
                if (condition.test(state)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** An event with its number, and with the caller if a command caused it. */
    record Entry(long sequence, ClusterEvent event, Optional<Attribution> attribution) {

        /** Without a caller. */
        public Entry(long sequence, ClusterEvent event) {
            this(sequence, event, Optional.empty());
        }
    }

    /** A state and the number of its last event; 0 when there was none. */
    record StateAt(ClusterState state, long sequence) {}
}
