package io.matriarch.simulator.mutant;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/**
 * A planted bug.
 *
 * @param name as on the command line, such as {@code margin-zero}
 * @param wrong what is wrong, in a sentence
 * @param mutations all of which have to match their targets
 * @param exposure the scenario in which it shows
 * @param expected the invariant that should detect it; any other counts too
 * @param mostSeeds the most trials that its detection may take
 */
record Mutant(
        String name,
        MutantFamily family,
        String wrong,
        List<Mutation> mutations,
        FaultScenario exposure,
        Invariant expected,
        int mostSeeds) {

    Mutant {
        mutations = List.copyOf(mutations);
        if (mutations.isEmpty()) {
            throw new IllegalArgumentException("mutant " + name + " changes nothing");
        }
    }
}
