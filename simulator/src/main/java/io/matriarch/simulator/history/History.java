package io.matriarch.simulator.history;

import io.matriarch.simulator.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes each event of a trial to its listeners and folds it into a digest. Two runs are the same if their digests are.
 */
public final class History {

    /** Receives every event in order, when it occurs. */
    @FunctionalInterface
    public interface Listener {
        void on(long atNanos, TraceEvent traceEvent);
    }

    public enum Precision {
        /** The time and type of each event; fast. */
        MOMENTS,
        /** The full text of each event. */
        WORDS
    }

    private final VirtualTime time;
    private final Precision precision;
    private final List<Listener> listeners = new ArrayList<>();
    private long digest = 0xcbf29ce484222325L;
    private long length;

    public History(VirtualTime time, Precision precision) {
        this.time = time;
        this.precision = precision;
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Records an event at the current virtual time. */
    public void note(TraceEvent traceEvent) {
        var now = time.nowNanos();
        length++;
        fold(now);
        fold(
                switch (precision) {
                    // The hash of a class name is the same in every JVM.
                    case MOMENTS -> traceEvent.getClass().getName().hashCode();
                    case WORDS -> textHash(traceEvent.toString());
                });
        for (var i = 0; i < listeners.size(); i++) {
            listeners.get(i).on(now, traceEvent);
        }
    }

    public Precision precision() {
        return precision;
    }

    /** Covers all events so far and their times. */
    public long digest() {
        return digest;
    }

    /** The number of events so far. */
    public long length() {
        return length;
    }

    private void fold(long value) {
        digest = (digest ^ value) * 0x100000001b3L;
        digest ^= digest >>> 29;
    }

    private static long textHash(String text) {
        var hash = 0xcbf29ce484222325L;
        for (var i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }
}
