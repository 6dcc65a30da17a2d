package io.matriarch.simulator.mutant;

/**
 * A planted bug and its outcome.
 *
 * @param wrong what is wrong, in a sentence
 * @param expected the constant's name of the invariant that should detect it
 */
public record MutantResult(String name, MutantFamily family, String wrong, String expected, MutantOutcome outcome) {}
