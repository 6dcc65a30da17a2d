package io.matriarch.simulator.run;

import io.matriarch.simulator.determinism.DeterminismCheck;
import io.matriarch.simulator.determinism.Mismatch;
import io.matriarch.simulator.history.History.Precision;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.ReportAssembler;
import io.matriarch.simulator.report.SummaryText;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.trial.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The simulator's tests of itself: mutants and determinism. */
public final class SelfTests {

    private static final int INTERRUPTED = 130;
    private static final int SEEDS_SHOWN = 10;

    private final TrialEnvironment environment;
    private final RunOptions setup;
    private final Console console;

    public SelfTests(TrialEnvironment environment, RunOptions setup, Console console) {
        this.environment = environment;
        this.setup = setup;
        this.console = console;
    }

    /** Injects every known bug. */
    public int mutants() throws IOException {
        var began = environment.wall().nanos();
        try (var _ = Interruption.listen()) {
            var done = new AtomicLong();
            var rows = environment
                    .mutants()
                    .run(
                            setup.jobs(),
                            row -> console.warn("%d: %s %s, %s"
                                    .formatted(
                                            done.incrementAndGet(),
                                            row.caught() ? "caught" : "SURVIVED:",
                                            row.name(),
                                            row.by())));
            var facts = setup.facts(
                    "--mutants", new Seeds(1, 1), false, environment.wall().nanos() - began);
            return tell(ReportAssembler.ofMutants(facts, setup.settings(), rows));
        } catch (InterruptedException stopped) {
            console.warn("matriarch: stopped before all mutants were run");
            return INTERRUPTED;
        }
    }

    /** Runs seeds in two JVMs, and shows the first difference. */
    public int determinism(Seeds seeds) throws IOException {
        var progress = new ProgressLine(console, environment.wall());
        try (var _ = Interruption.listen()) {
            var tally = new Tally();
            var check = new DeterminismCheck(environment.other());
            var mismatches = check.run(
                    environment.trials(setup, Precision.WORDS),
                    seeds,
                    setup.arguments("--seeds", seeds.toString()),
                    (trial, _) -> {
                        tally.add(trial.result());
                        progress.on(tally, seeds.count());
                    });
            progress.erase();
            var facts = setup.facts("--check-determinism --seeds " + seeds, seeds, false, progress.elapsedNanos());
            if (!mismatches.isEmpty()) {
                explain(check, mismatches.getFirst());
            }
            return tell(
                    ReportAssembler.ofDeterminism(facts, setup.settings(), new Tally(), comparison(seeds, mismatches)));
        } catch (InterruptedException stopped) {
            progress.erase();
            console.warn("matriarch: stopped before all seeds were compared");
            return INTERRUPTED;
        }
    }

    private static Report.Determinism comparison(Seeds seeds, List<Mismatch> mismatches) {
        return new Report.Determinism(
                seeds.count(),
                mismatches.size(),
                mismatches.stream().map(Mismatch::seed).limit(SEEDS_SHOWN).toList());
    }

    private void explain(DeterminismCheck check, Mismatch mismatch) throws IOException, InterruptedException {
        console.say(mismatch.sentence());
        var settings = setup.settings();
        var seed = mismatch.seed();
        try (var runner = environment.runners().get()) {
            check.explain(
                            runner,
                            settings,
                            settings.draw(setup.profile(), seed),
                            seed,
                            setup.arguments("--replay", Long.toString(seed)))
                    .ifPresentOrElse(
                            difference -> difference.lines().forEach(console::say),
                            () -> console.say(
                                    "a second comparison gave identical traces: the difference is intermittent"));
        }
        console.say("");
    }

    private int tell(Report report) throws IOException {
        SummaryText.of(report).forEach(console::say);
        if (setup.out().isPresent()) {
            ReportFiles.write(setup.out().get(), report, console);
        }
        return report.exitCode();
    }
}
