package io.matriarch.simulator.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The clock of a trial and its queue of events, ordered by time and then by the order of scheduling. Time passes only
 * in {@link #advance} and {@link #skipTo}. Not thread-safe.
 */
public final class VirtualTime implements InstantSource {

    /** The wall-clock time at which every trial begins. */
    public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** What {@link #nextNanos} returns when no event is left. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The arity of the heap. A flat heap is faster here, because most new events are the latest. */
    private static final int CHILDREN = 4;

    private static final int NOWHERE = -1;
    private static final int FIRST = -2;

    private Entry[] heap = new Entry[256];

    /** The times of the entries in {@link #heap}, so that comparisons follow no reference. */
    private long[] moments = new long[256];

    private int size;

    /** An event that was earlier than all others when it was scheduled. Most events are, and so bypass the heap. */
    private @Nullable Entry first;

    private long nowNanos;
    private long asked;

    /** Nanoseconds since the trial began. */
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public Instant instant() {
        return START.plusNanos(nowNanos);
    }

    /** Schedules {@code what}; a negative delay counts as zero. */
    public ScheduledEvent after(Duration delay, Runnable what) {
        return at(nowNanos + Math.max(0, delay.toNanos()), what);
    }

    /** Schedules {@code what}; a negative delay counts as zero. */
    public ScheduledEvent afterNanos(long delayNanos, Runnable what) {
        return at(nowNanos + Math.max(0, delayNanos), what);
    }

    /**
     * Schedules {@code what} for that time.
     *
     * @throws IllegalArgumentException when it is in the past
     */
    public MovableEvent at(long atNanos, Runnable what) {
        notPast(atNanos);
        var entry = new Entry(atNanos, asked++, what);
        add(entry);
        return entry;
    }

    /** The time of the next event; {@link #NEVER} if there is none. */
    public long nextNanos() {
        if (first != null) {
            return first.atNanos;
        }
        return size == 0 ? NEVER : moments[0];
    }

    /**
     * Moves the clock to the next event and runs it.
     *
     * @return false when nothing is left
     */
    public boolean advance() {
        if (first == null && size == 0) {
            return false;
        }
        var next = first == null ? heap[0] : first;
        nowNanos = next.atNanos;
        remove(next);
        next.what.run();
        return true;
    }

    /**
     * Moves the clock to {@code atNanos} without running an event.
     *
     * @throws IllegalArgumentException if an event would be skipped, or that time is in the past
     */
    public void skipTo(long atNanos) {
        if (atNanos < nowNanos || nextNanos() < atNanos) {
            throw new IllegalArgumentException("cannot skip from %d to %d ns".formatted(nowNanos, atNanos));
        }
        nowNanos = atNanos;
    }

    /** Sets the clock to 0 and drops all events. */
    public void reset() {
        if (first != null) {
            first.place = NOWHERE;
            first = null;
        }
        for (var i = 0; i < size; i++) {
            heap[i].place = NOWHERE;
        }
        Arrays.fill(heap, 0, size, null);
        size = 0;
        nowNanos = 0;
        asked = 0;
    }

    private void notPast(long atNanos) {
        if (atNanos < nowNanos) {
            throw new IllegalArgumentException("%d ns is past, it is %d ns".formatted(atNanos, nowNanos));
        }
    }

    private void add(Entry entry) {
        if (nextNanos() <= entry.atNanos) {
            push(entry);
        } else {
            var second = first;
            first = entry;
            entry.place = FIRST;
            if (second != null) {
                push(second);
            }
        }
    }

    private void push(Entry entry) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
            moments = Arrays.copyOf(moments, size * 2);
        }
        rise(size++, entry);
    }

    private void remove(Entry entry) {
        var place = entry.place;
        entry.place = NOWHERE;
        if (place == FIRST) {
            first = null;
            return;
        }
        var last = heap[--size];
        heap[size] = null;
        if (last != entry) {
            settle(place, last);
        }
    }

    /** Puts an entry into its place in the heap, starting at a free one. */
    private void settle(int place, Entry entry) {
        if (place > 0 && !isBefore((place - 1) / CHILDREN, entry)) {
            rise(place, entry);
        } else {
            sink(place, entry);
        }
    }

    private void rise(int from, Entry entry) {
        var child = from;
        while (child > 0) {
            var parent = (child - 1) / CHILDREN;
            if (isBefore(parent, entry)) {
                break;
            }
            put(child, heap[parent]);
            child = parent;
        }
        put(child, entry);
    }

    private void sink(int from, Entry entry) {
        var parent = from;
        for (var child = CHILDREN * parent + 1; child < size; child = CHILDREN * parent + 1) {
            var least = child;
            for (var other = child + 1; other < Math.min(child + CHILDREN, size); other++) {
                if (moments[other] < moments[least]
                        || (moments[other] == moments[least] && heap[other].order < heap[least].order)) {
                    least = other;
                }
            }
            if (!isBefore(least, entry)) {
                break;
            }
            put(parent, heap[least]);
            parent = least;
        }
        put(parent, entry);
    }

    private boolean isBefore(int place, Entry entry) {
        return moments[place] < entry.atNanos || (moments[place] == entry.atNanos && heap[place].order < entry.order);
    }

    private void put(int place, Entry entry) {
        heap[place] = entry;
        moments[place] = entry.atNanos;
        entry.place = place;
    }

    private final class Entry implements MovableEvent {
        private final Runnable what;
        private long atNanos;
        private long order;
        private int place;
        private boolean cancelled;

        Entry(long atNanos, long order, Runnable what) {
            this.atNanos = atNanos;
            this.order = order;
            this.what = what;
        }

        @Override
        public boolean cancel() {
            if (place == NOWHERE) {
                return false;
            }
            cancelled = true;
            remove(this);
            return true;
        }

        @Override
        public boolean move(long toNanos) {
            notPast(toNanos);
            if (place == NOWHERE) {
                return false;
            }
            if (place == FIRST || toNanos < nextNanos()) {
                remove(this);
                atNanos = toNanos;
                order = asked++;
                add(this);
            } else {
                atNanos = toNanos;
                order = asked++;
                settle(place, this);
            }
            return true;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }
}
