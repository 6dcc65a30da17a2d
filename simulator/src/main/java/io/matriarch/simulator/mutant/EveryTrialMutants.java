package io.matriarch.simulator.mutant;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constants;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;
import java.util.stream.Stream;

/** Bugs that the checkers of safety have to catch in a trial of a careless operator, and in one of two sites. */
final class EveryTrialMutants {

    private static final int MOST_SEEDS = 120;

    private static final List<String> REPEATED =
            List.of("no-fence", "standbys-overlooked", "acts-before-pledge", "promoted-without-key");

    private EveryTrialMutants() {}

    static List<Mutant> all() {
        return Stream.concat(
                        in("primary-cut-off-after-remove-and-apply", "-after-a-remove"),
                        in("primary-cut-off-at-one-of-two-sites", "-at-a-site"))
                .toList();
    }

    private static Stream<Mutant> in(String plan, String suffix) {
        var exposure = FaultScenario.fromCorpus(plan);
        var unbounded = new Mutant(
                "commits-never-held" + suffix,
                MutantFamily.FENCING_AND_LEASE,
                "a primary that is cut off acknowledges more than pg_rpo",
                List.of(Mutation.alwaysReturn("agent.rules.RpoGuard#isOverdue", Constants.FALSE)),
                exposure,
                Invariant.LOSS_WITHIN_RPO,
                MOST_SEEDS);
        var repeated = Stream.concat(FencingMutants.all().stream(), ProtocolMutants.all().stream())
                .filter(bug -> REPEATED.contains(bug.name()))
                .map(bug -> new Mutant(
                        bug.name() + suffix,
                        bug.family(),
                        bug.wrong(),
                        bug.mutations(),
                        exposure,
                        bug.expected(),
                        MOST_SEEDS));
        return Stream.concat(Stream.of(unbounded), repeated);
    }
}
