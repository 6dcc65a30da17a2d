package io.matriarch.simulator.mutant;

import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.trial.TrialSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The scenarios of the known mutants, as plans that run without them. A scenario that reveals one bug tends to reveal
 * similar ones.
 */
public final class MutantScenarios {

    private static final int SEEDS = 2;

    private MutantScenarios() {}

    /** Two plans for each distinct scenario, except those that are already in the corpus. */
    public static List<StoredPlan> all(TrialSettings usual) {
        var known = new HashSet<FaultScenario>();
        var plans = new ArrayList<StoredPlan>();
        for (var mutant : KnownMutants.all()) {
            if (!(mutant.exposure() instanceof FaultScenario.FromCorpus) && known.add(mutant.exposure())) {
                for (var seed = 1; seed <= SEEDS; seed++) {
                    plans.add(plan(mutant, usual, seed));
                }
            }
        }
        return List.copyOf(plans);
    }

    private static StoredPlan plan(Mutant mutant, TrialSettings usual, int seed) {
        var settings = mutant.exposure().settings(usual);
        return new StoredPlan(
                Optional.of("%s-%d".formatted(mutant.name(), seed)),
                Optional.of("It would show if " + mutant.wrong() + "."),
                Optional.empty(),
                OptionalLong.of(seed),
                Optional.of(settings.bounds().rto()),
                OptionalLong.of(settings.bounds().rpoBytes()),
                mutant.exposure().plan(settings, seed),
                Optional.empty());
    }
}
