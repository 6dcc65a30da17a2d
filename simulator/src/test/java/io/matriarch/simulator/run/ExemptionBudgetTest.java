package io.matriarch.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.sla.RtoExclusion;
import io.matriarch.simulator.trial.TrialResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExemptionBudgetTest {

    private static final ExemptionBudget BUDGET =
            ExemptionBudget.parse("# a comment\nswarm | 13 | machine paused | 5\n");

    @Test
    void allowsAsManyOrFewer() {
        assertThat(BUDGET.exceededBy(ExemptionBudget.parse(BUDGET.text()))).isEmpty();
        assertThat(BUDGET.exceededBy(ExemptionBudget.parse("swarm | 13 | machine paused | 4")))
                .isEmpty();
    }

    @Test
    void namesWhatIsNewOrHasGrown() {
        assertThat(BUDGET.exceededBy(
                        ExemptionBudget.parse("swarm | 13 | machine paused | 6\nquorum | 13 | machine paused | 1")))
                .containsExactly(
                        "quorum: invariant 13, machine paused: 1 trial, not in the budget",
                        "swarm: invariant 13, machine paused: 6 trials, the budget is 5");
    }

    @ParameterizedTest
    @EnumSource(RtoExclusion.class)
    void holdsEachExclusionFromPgRtoToItsBudget(RtoExclusion exclusion) {
        var reason = exclusion.reason();
        var needed = needed(trial(reason, reason), trial(reason), trial());
        var line = "swarm: invariant 7, excluded: " + reason + ": 2 trials, ";

        assertThat(BUDGET.exceededBy(needed)).containsExactly(line + "not in the budget");
        assertThat(needed(trial(reason)).exceededBy(needed)).containsExactly(line + "the budget is 1");
        assertThat(ExemptionBudget.parse(needed.text()).exceededBy(needed)).isEmpty();
    }

    @Test
    void countsThePhasesOfOperationsTogether() {
        var needed = needed(trial(Outages.ONE_HOST_LOST + "upgrade/linking"), trial(Outages.ONE_HOST_LOST + "restore"));
        assertThat(needed.text()).endsWith("trials\nswarm | 7 | excluded: one host lost in an operation | 2\n");
    }

    private static ExemptionBudget needed(TrialResult... trials) {
        var tally = new Tally();
        List.of(trials).forEach(tally::add);
        var needed = new ExemptionBudget();
        needed.add("swarm", tally);
        return needed;
    }

    /** A trial with one excluded outage for each of the reasons. */
    private static TrialResult trial(String... reasons) {
        var length = Duration.ofSeconds(40);
        var outages = Stream.of(reasons)
                .map(reason -> new Outage(
                        "none", 0, length, length, Duration.ZERO, Duration.ZERO, Duration.ZERO, Optional.of(reason)))
                .toList();
        return new TrialResult(1, new FaultPlan(3, List.of()), List.of(), outages, List.of(), 0, 0, 0, new TreeMap<>());
    }

    @Test
    void refusesALineOfAnotherForm() {
        assertThatThrownBy(() -> ExemptionBudget.parse("swarm | many")).hasMessageContaining("'swarm | many'");
    }
}
