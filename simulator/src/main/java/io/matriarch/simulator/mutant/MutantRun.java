package io.matriarch.simulator.mutant;

import java.util.Optional;
import java.util.stream.Collectors;

/** The trials of one mutant, until it is caught. */
final class MutantRun {

    private final Mutant mutant;
    private final MutantTrials mutated;
    private final MutantTrials baseline;

    MutantRun(Mutant mutant, MutantTrials mutated, MutantTrials baseline) {
        this.mutant = mutant;
        this.mutated = mutated;
        this.baseline = baseline;
    }

    MutantOutcome run() {
        var seeds = mutant.exposure().seeds(mutant.mostSeeds()).toArray();
        var digests = new long[seeds.length];
        for (var trial = 0; trial < seeds.length; trial++) {
            var trace = mutated.run(seeds[trial]);
            digests[trial] = trace.digest();
            if (!trace.breaches().isEmpty()) {
                var caught = judge(trace, seeds[trial], trial + 1);
                if (caught.isPresent()) {
                    return caught.get();
                }
            }
        }
        return differs(seeds, digests)
                ? new MutantOutcome.Survived(digests.length)
                : new MutantOutcome.NotExercised(digests.length);
    }

    /** Repeats the trial without the mutant. A violation that occurs there too does not count. */
    private Optional<MutantOutcome> judge(MutantTrials.Trace trace, long seed, int trials) {
        var without = baseline.run(seed);
        var usual =
                without.breaches().stream().map(MutantTrials.Breach::invariant).collect(Collectors.toSet());
        return trace.breaches().stream()
                .filter(breach -> !usual.contains(breach.invariant()))
                .findFirst()
                .map(breach -> new MutantOutcome.Caught(breach.invariant(), breach.what(), seed, trials));
    }

    private boolean differs(long[] seeds, long[] digests) {
        for (var trial = 0; trial < seeds.length; trial++) {
            if (baseline.run(seeds[trial]).digest() != digests[trial]) {
                return true;
            }
        }
        return false;
    }
}
