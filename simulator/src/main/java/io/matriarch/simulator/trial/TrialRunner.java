package io.matriarch.simulator.trial;

import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;

/** Runs trials one after the other, always on the same thread. */
@FunctionalInterface
public interface TrialRunner extends AutoCloseable {

    /**
     * Runs one trial to its end.
     *
     * @param seed of everything that the plan leaves open
     * @param extra further listeners for the trial's events
     */
    TrialResult run(
            TrialSettings settings, FaultPlan plan, long seed, History.Precision precision, History.Listener... extra);

    /** Releases its resources; no trial can be run after that. */
    @Override
    default void close() {}
}
