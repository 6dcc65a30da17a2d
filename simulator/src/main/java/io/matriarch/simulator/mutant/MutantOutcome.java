package io.matriarch.simulator.mutant;

/** The outcome of a mutant's trials. */
public sealed interface MutantOutcome {

    /**
     * It was detected.
     *
     * @param by the constant's name of the violated invariant
     * @param what the violation's description
     * @param seed of the trial, which has no such violation without the mutant
     * @param seeds how many trials it took
     */
    record Caught(String by, String what, long seed, int seeds) implements MutantOutcome {}

    /** It changed the traces, and no checker detected it in that many trials. */
    record Survived(int seeds) implements MutantOutcome {}

    /** That many trials had the same traces as without it. */
    record NotExercised(int seeds) implements MutantOutcome {}

    /** It could not be run, which is a bug in the mutant or in the simulator. */
    record Broken(String why) implements MutantOutcome {}
}
