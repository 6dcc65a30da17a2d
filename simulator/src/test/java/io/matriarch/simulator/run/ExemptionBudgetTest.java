package io.matriarch.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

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

    @Test
    void refusesALineOfAnotherForm() {
        assertThatThrownBy(() -> ExemptionBudget.parse("swarm | many")).hasMessageContaining("'swarm | many'");
    }
}
