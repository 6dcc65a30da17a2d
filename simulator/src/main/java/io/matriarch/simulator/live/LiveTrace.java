package io.matriarch.simulator.live;

import io.matriarch.core.time.Ticker;
import io.matriarch.simulator.history.TraceEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The events of a live trial, recorded by several threads. Times count from the start of the trial. */
final class LiveTrace {

    private final Ticker ticker;
    private final long beganNanos;
    private final Queue<TimedEvent> all = new ConcurrentLinkedQueue<>();

    LiveTrace(Ticker ticker) {
        this(ticker, ticker.nanos());
    }

    private LiveTrace(Ticker ticker, long beganNanos) {
        this.ticker = ticker;
        this.beganNanos = beganNanos;
    }

    /** Another trace with the same start time. */
    LiveTrace beside() {
        return new LiveTrace(ticker, beganNanos);
    }

    /** The events of both traces, by time. */
    List<TimedEvent> inOrderWith(LiveTrace others) {
        var both = new ArrayList<>(all);
        both.addAll(others.all);
        both.sort(Comparator.comparingLong(TimedEvent::atNanos));
        return both;
    }

    /** An event and its time. */
    record TimedEvent(long atNanos, TraceEvent traceEvent) {}

    /** Now, since the trial began. */
    long nowNanos() {
        return ticker.nanos() - beganNanos;
    }

    /** Records an event at the present time. */
    void note(TraceEvent traceEvent) {
        noteAt(nowNanos(), traceEvent);
    }

    void noteAt(long atNanos, TraceEvent traceEvent) {
        all.add(new TimedEvent(atNanos, traceEvent));
    }

    /** All events by time, and at equal times in the order of recording. */
    List<TimedEvent> inOrder() {
        var sorted = new ArrayList<>(all);
        sorted.sort(Comparator.comparingLong(TimedEvent::atNanos));
        return sorted;
    }
}
