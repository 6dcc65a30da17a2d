package io.matriarch.simulator.run;

import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History.Precision;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.report.SummaryText;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.report.Units;
import java.util.List;

/** Runs the regression plans, all of which have to pass. */
public final class CorpusRun {

    private final TrialEnvironment environment;
    private final RunOptions setup;
    private final Console console;

    public CorpusRun(TrialEnvironment environment, RunOptions setup, Console console) {
        this.environment = environment;
        this.setup = setup;
        this.console = console;
    }

    /** Reports each violation, and holds exemptions and exclusions to the budget, as in the gate. */
    public int run() {
        var tally = new Tally();
        var exitCode = run(tally);
        var needed = new ExemptionBudget();
        needed.add("regressions", tally);
        var exceeded = environment
                .budget()
                .filter(_ -> setup.config().isEmpty())
                .map(budget -> budget.exceededBy(needed))
                .orElse(List.of());
        exceeded.forEach(line -> console.say("FAIL: " + line));
        return exceeded.isEmpty() ? exitCode : Outcome.SAFETY_VIOLATED.exitCode();
    }

    /** The same without the budget, summed up in {@code tally}. */
    int run(Tally tally) {
        var outcome = Outcome.PASSED;
        var plans = environment.corpus().get();
        var failed = 0;
        try (var runner = environment.runners().get()) {
            for (var plan : plans) {
                var settings = setup.set().of(plan);
                var result = runner.run(settings, plan.plan(), plan.seed().orElse(1), Precision.MOMENTS);
                tally.add(result);
                var violations = result.violations();
                failed += violations.isEmpty() ? 0 : 1;
                outcome = outcome.and(tell(plan, violations));
            }
        }
        SummaryText.exemptions(tally.exemptions()).forEach(console::say);
        console.say("%s: %s, %d failed"
                .formatted(outcome == Outcome.PASSED ? "PASS" : "FAIL", Units.counted(plans.size(), "plan"), failed));
        return outcome.exitCode();
    }

    private Outcome tell(StoredPlan plan, List<Violation> violations) {
        var outcome = Outcome.PASSED;
        for (var violation : violations) {
            outcome = outcome.and(Outcome.of(violation.invariant().kind()));
            console.say("%s: invariant %d, %s: %s"
                    .formatted(
                            plan.name().orElse("unnamed plan"),
                            violation.invariant().number(),
                            violation.invariant().sentence(),
                            violation.what()));
        }
        return outcome;
    }
}
