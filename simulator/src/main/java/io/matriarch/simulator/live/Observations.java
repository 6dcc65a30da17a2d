package io.matriarch.simulator.live;

import io.matriarch.runtime.Ticker;
import io.matriarch.simulator.history.Happening;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The events of a live trial, recorded by several threads. Times count from the start of the trial. */
final class Observations {

    private final Ticker ticker;
    private final long beganNanos;
    private final Queue<Seen> all = new ConcurrentLinkedQueue<>();

    Observations(Ticker ticker) {
        this(ticker, ticker.nanos());
    }

    private Observations(Ticker ticker, long beganNanos) {
        this.ticker = ticker;
        this.beganNanos = beganNanos;
    }

    /** Another trace with the same start time. */
    Observations beside() {
        return new Observations(ticker, beganNanos);
    }

    /** The events of both traces, by time. */
    List<Seen> inOrderWith(Observations others) {
        var both = new ArrayList<>(all);
        both.addAll(others.all);
        both.sort(Comparator.comparingLong(Seen::atNanos));
        return both;
    }

    /** An event and its time. */
    record Seen(long atNanos, Happening happening) {}

    /** Now, since the trial began. */
    long nowNanos() {
        return ticker.nanos() - beganNanos;
    }

    /** Records an event at the present time. */
    void note(Happening happening) {
        noteAt(nowNanos(), happening);
    }

    void noteAt(long atNanos, Happening happening) {
        all.add(new Seen(atNanos, happening));
    }

    /** All events by time, and at equal times in the order of recording. */
    List<Seen> inOrder() {
        var sorted = new ArrayList<>(all);
        sorted.sort(Comparator.comparingLong(Seen::atNanos));
        return sorted;
    }
}
