package io.matriarch.simulator.run;

import io.matriarch.core.time.Ticker;
import io.matriarch.simulator.determinism.OtherJvm;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History.Precision;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.trial.TrialRunner;
import io.matriarch.simulator.trial.Trials;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the commands need to run trials; tests replace it.
 *
 * @param runners creates a runner for the calling thread
 * @param wall the clock for figures of speed
 * @param processor the processor time of a thread
 * @param corpus the regressions, and plans in which known bugs would show
 * @param other starts {@code matriarch simulate --dictate} in another JVM
 * @param budget of exemptions that the gate holds its trials to; empty when it does not compare them
 */
public record TrialEnvironment(
        Supplier<? extends TrialRunner> runners,
        Ticker wall,
        Ticker processor,
        Supplier<List<StoredPlan>> corpus,
        MutantHunt mutants,
        OtherJvm other,
        Optional<ExemptionBudget> budget) {

    /** Injects each known bug and checks that it is detected. */
    @FunctionalInterface
    public interface MutantHunt {

        /**
         * Runs all of them.
         *
         * @param progress receives each result when it is ready, one at a time
         */
        List<Report.MutantRow> run(int jobs, Consumer<Report.MutantRow> progress) throws InterruptedException;
    }

    /** Trials as {@code setup} wants them. */
    public Trials trials(RunOptions setup, Precision precision) {
        var settings = setup.settings();
        var profile = setup.profile();
        return new Trials(
                settings, seed -> settings.draw(profile, seed), runners, setup.jobs(), precision, wall, processor);
    }
}
