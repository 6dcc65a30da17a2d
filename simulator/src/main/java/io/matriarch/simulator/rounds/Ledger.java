package io.matriarch.simulator.rounds;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** The acknowledged writes that a cluster has to contain. Thread-safe; times are monotonic nanoseconds. */
public final class Ledger {

    /** @param major the PostgreSQL version of the server that acknowledged it */
    public record Write(long id, int major, int timeline, long sentNanos, long acknowledgedNanos) {}

    private final AtomicLong ids = new AtomicLong();
    private final ConcurrentLinkedQueue<Write> writes = new ConcurrentLinkedQueue<>();

    long nextId() {
        return ids.incrementAndGet();
    }

    void add(Write write) {
        writes.add(write);
    }

    public List<Write> writes() {
        return List.copyOf(writes);
    }

    /** Whether a write was sent after that moment, and acknowledged. */
    public boolean hasWriteAfter(long nanos) {
        return writes.stream().anyMatch(write -> write.sentNanos() - nanos > 0);
    }

    /** Stops expecting the writes that were discarded on request, and returns their number. No client may be writing. */
    int forget(Discard discard, Set<Long> present) {
        var before = writes.size();
        writes.removeIf(write -> discard.allowed().test(write) && !present.contains(write.id()));
        return before - writes.size();
    }
}
