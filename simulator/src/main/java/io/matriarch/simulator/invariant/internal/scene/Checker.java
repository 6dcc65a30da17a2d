package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Truth;

/** Checks one property of a trial, and reports to its {@link Verdicts}. */
public interface Checker {

    /** Whether it needs every client write. These are most of all events. */
    default boolean hearsWrites() {
        return false;
    }

    /** Whether it needs every agent report, if only to see time pass. These are most of the other events. */
    default boolean hearsReports() {
        return false;
    }

    /** Called for an event, before the {@link Scene} has applied it. */
    void on(long atNanos, Happening happening);

    /** The trial is over. */
    default void end(long atNanos, Truth truth) {}
}
