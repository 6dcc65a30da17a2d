package io.matriarch.simulator.mutant;

import java.util.List;

/** Runs the trials of one mutant, or the same trials without it. Only for the thread that created it. */
interface MutantTrials extends AutoCloseable {

    /** Runs one trial to its end. */
    Trace run(long seed);

    @Override
    void close();

    /**
     * The result of a trial.
     *
     * @param digest of its history
     */
    record Trace(long digest, List<Breach> breaches) {
        public Trace {
            breaches = List.copyOf(breaches);
        }
    }

    /**
     * An invariant did not hold.
     *
     * @param invariant its constant's name
     */
    record Breach(String invariant, String what) {}

    interface Factory {

        /** Trials with the classes of {@code loader}. */
        MutantTrials with(ClassLoader loader, Mutant mutant);
    }
}
