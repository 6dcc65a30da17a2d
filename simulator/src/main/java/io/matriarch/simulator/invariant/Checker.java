package io.matriarch.simulator.invariant;

import io.matriarch.simulator.history.TraceEvent;

/** Checks one property of a trial, and reports to its {@link Findings}. */
public interface Checker {

    /** Whether it needs every client write. These are most of all events. */
    default boolean needsWrites() {
        return false;
    }

    /** Whether it needs every agent report, if only to see time pass. These are most of the other events. */
    default boolean needsReports() {
        return false;
    }

    /** Called for an event, before the {@link ObservedState} has applied it. */
    void on(long atNanos, TraceEvent traceEvent);

    /** The trial is over. */
    default void end(long atNanos, FinalState finalState) {}
}
