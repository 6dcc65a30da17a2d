package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Truth;

/** Watches over one invariant. What speaks against it goes to the {@link Verdicts} it was made with. */
public interface Checker {

    /** Whether it has to hear of every write of a client, too; these are most of what happens. */
    default boolean hearsWrites() {
        return false;
    }

    /** Whether it has to hear of every report of an agent, too, be it only to see that time has passed; these are most of the rest. */
    default boolean hearsReports() {
        return false;
    }

    /** Something has happened; the {@link Scene} is still as it was before. */
    void on(long atNanos, Happening happening);

    /** The trial is over. */
    default void end(long atNanos, Truth truth) {}
}
