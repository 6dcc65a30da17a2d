package io.matriarch.persistence.audit;

import io.matriarch.persistence.audit.EventLog.Entry;
import io.matriarch.persistence.audit.EventLog.StateAt;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Require;
import java.time.Instant;
import java.util.Iterator;

/**
 * Computes states from events, with the same fold as the actor. Like the actor, it skips gaps that an earlier release
 * has left.
 */
public final class Replay {

    private Replay() {}

    /**
     * The state after the event with number {@code sequence}, or after the last.
     *
     * @param entries in order and from the first on
     * @throws IllegalArgumentException when the entries are out of order
     */
    public static StateAt upTo(ClusterName cluster, Iterator<Entry> entries, long sequence) {
        return upTo(nothing(cluster), entries, sequence);
    }

    static StateAt upTo(StateAt start, Iterator<Entry> entries, long sequence) {
        var state = start;
        while (state.sequence() < sequence && entries.hasNext()) {
            var entry = entries.next();
            if (entry.sequence() > sequence) {
                break;
            }
            state = after(state, entry);
        }
        return state;
    }

    /**
     * The state after the last event that happened at or before {@code time}. Clocks of orchestrators may differ, so an event may
     * bear an earlier time than the one before it: then both belong to the state.
     *
     * @param entries in order, and those that follow {@code start}
     * @throws IllegalArgumentException when the entries are out of order
     */
    static StateAt asOf(StateAt start, Iterator<Entry> entries, Instant time) {
        var state = start;
        var then = state;
        while (entries.hasNext()) {
            var entry = entries.next();
            state = after(state, entry);
            if (!entry.event().at().isAfter(time)) {
                then = state;
            }
        }
        return then;
    }

    static StateAt nothing(ClusterName cluster) {
        return new StateAt(ClusterState.unknown(cluster), 0);
    }

    private static StateAt after(StateAt before, Entry entry) {
        Require.that(
                entry.sequence() > before.sequence(),
                "event %s of %s is out of order",
                entry.sequence(),
                before.state().name());
        return new StateAt(before.state().evolve(entry.event()), entry.sequence());
    }
}
