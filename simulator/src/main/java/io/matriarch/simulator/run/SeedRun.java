package io.matriarch.simulator.run;

import io.matriarch.simulator.history.History.Precision;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.ReportAssembler;
import io.matriarch.simulator.report.SummaryText;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialFailure;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs a range of seeds with a progress line, and reports at the end, also after Ctrl-C. */
public final class SeedRun {

    private static final long MOST_IN_A_TIMED_RUN = 1_000_000;

    private final TrialEnvironment environment;
    private final RunOptions setup;
    private final Console console;

    public SeedRun(TrialEnvironment environment, RunOptions setup, Console console) {
        this.environment = environment;
        this.setup = setup;
        this.console = console;
    }

    /**
     * Runs them.
     *
     * @return the exit code
     * @throws IOException when the report cannot be written
     */
    public int run(Seeds seeds) throws IOException {
        return run(seeds, new Tally());
    }

    /** Shares that time among all general profiles, each of which runs the seeds from {@code first} on. Returns the exit code. */
    public int runAllProfiles(Duration time, long first) throws IOException {
        return new FreshSeeds(environment, setup, console).run(time, first);
    }

    /** Runs them, summed up in {@code tally}. */
    int run(Seeds seeds, Tally tally) throws IOException {
        try (var _ = Interruption.listen()) {
            return runToTheEnd(seeds, tally, null);
        }
    }

    /** Runs seeds from {@code first} on for that long, and at least one. The report names the range that repeats the run. */
    int runFor(Duration time, long first, Tally tally) throws IOException {
        try (var _ = Interruption.listen()) {
            return runToTheEnd(new Seeds(first, first + MOST_IN_A_TIMED_RUN - 1), tally, time);
        }
    }

    private int runToTheEnd(Seeds offered, Tally tally, @Nullable Duration limit) throws IOException {
        var progress = new ProgressLine(console, environment.wall());
        var interrupted = false;
        var failure = "";
        try {
            environment
                    .trials(setup, Precision.MOMENTS)
                    .run(offered, _ -> limit != null && progress.elapsedNanos() >= limit.toNanos(), (trial, _) -> {
                        tally.add(trial.result());
                        progress.on(
                                tally,
                                limit == null
                                        ? offered.count()
                                        : expected(tally.trials(), progress.elapsedNanos(), limit));
                    });
        } catch (InterruptedException stopped) {
            interrupted = true;
        } catch (TrialFailure broken) {
            failure = Failures.describe(broken);
        }
        progress.erase();
        var isCutShort = interrupted || !failure.isEmpty();
        // A range that is cut short includes the seed at which that happened.
        var seeds = limit == null
                ? offered
                : new Seeds(offered.first(), offered.first() + tally.trials() - (isCutShort ? 0 : 1));
        var report = ReportAssembler.ofTrials(
                setup.facts("--seeds " + seeds, seeds, isCutShort, progress.elapsedNanos()), setup.settings(), tally);
        tell(report);
        if (interrupted && limit != null) {
            Thread.currentThread().interrupt();
        }
        if (!failure.isEmpty()) {
            console.warn(failure);
            return Outcome.INTERNAL;
        }
        return report.exitCode();
    }

    private static long expected(long trials, long elapsedNanos, Duration limit) {
        return Math.max(trials, Math.round((double) trials * limit.toNanos() / Math.max(1, elapsedNanos)));
    }

    private void tell(Report report) throws IOException {
        SummaryText.of(report).forEach(console::say);
        if (setup.out().isPresent()) {
            ReportFiles.write(setup.out().get(), report, console);
        }
    }
}
