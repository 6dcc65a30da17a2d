package io.matriarch.simulator.run;

import io.matriarch.core.observation.Timings;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.live.Feasibility;
import io.matriarch.simulator.live.LiveTrial;
import io.matriarch.simulator.report.Comparison;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.ReportAssembler;
import io.matriarch.simulator.report.SummaryText;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.report.Units;
import io.matriarch.simulator.rounds.OperationRounds;
import io.matriarch.simulator.trace.TracePrinter;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialResult;
import io.matriarch.simulator.trial.TrialSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Plans carried out on a real cluster, one after the other, each so many times. */
public final class LiveRun {

    /** How much longer than a lease a drawn fault may last. */
    private static final Duration BEYOND_A_LEASE = Duration.ofSeconds(6);

    /** How often each plan is simulated, to compare. */
    private static final int SIMULATED = 10;

    private final TrialEnvironment environment;
    private final RunOptions setup;
    private final LabNetwork net;
    private final int runs;
    private final Console console;
    private final RealTime time;
    private final Tally tally = new Tally();
    private final Comparison comparison = new Comparison();
    private final Set<String> notDone = new TreeSet<>();
    private long began;

    /**
     * @param environment where the same plans are simulated
     * @param runs how often each plan is carried out
     */
    public LiveRun(TrialEnvironment environment, RunOptions setup, LabNetwork net, int runs, Console console) {
        this.environment = environment;
        this.setup = setup;
        this.net = net;
        this.runs = runs;
        this.console = console;
        this.time = RealTime.real();
    }

    /**
     * The command line of this mode.
     *
     * @param replay does one trial again, whose seed is {@code %1$d}
     * @param tells whether each trial's trace is printed
     */
    private record Mode(String words, String replay, boolean tells) {}

    /**
     * Runs plans drawn from the faults that real servers support, each just long enough to show its effect.
     *
     * @return the exit code
     * @throws IOException when the report cannot be written
     */
    public int run(Seeds seeds) throws IOException {
        var settings = setup.settings();
        var profile = Feasibility.possible(setup.profile());
        var span = Timings.of(settings.cluster()).lease().ttl().plus(BEYOND_A_LEASE);
        var plans = LongStream.rangeClosed(seeds.first(), seeds.last())
                .mapToObj(seed -> StoredPlan.of(seed, settings.draw(profile, seed, settings.leastNodes(), span)))
                .toList();
        return run(
                settings,
                plans,
                settings.leastNodes(),
                new Mode("--live --seeds " + seeds, "--live --seeds %1$d..%1$d", false),
                seeds);
    }

    /** Runs one plan and prints its trace. */
    public int run(StoredPlan plan, String name) throws IOException {
        var seed = plan.seed().orElse(1);
        var obstacle = Feasibility.obstacle(plan.plan());
        if (obstacle.isPresent()) {
            console.warn("%s is not supported with --live: %s".formatted(name, obstacle.get()));
            return Outcome.USAGE;
        }
        return run(
                setup.set().of(plan),
                List.of(plan),
                plan.plan().nodes(),
                new Mode("--live --plan " + name, "--live --plan " + name.replace("%", "%%"), true),
                new Seeds(seed, seed));
    }

    /**
     * The profile {@code operations}: one operation with one fault for each seed.
     *
     * @param postgresql directories with {@code MAJOR/bin}, besides the distribution's
     * @param json whether the result is printed as JSON, with the text on standard error
     */
    public int runOperations(Seeds seeds, List<Path> postgresql, boolean json) throws IOException {
        if (refuses(setup.settings(), "--live --profile operations --seeds " + seeds)) {
            return Outcome.USAGE;
        }
        began = time.ticker().nanos();
        Consumer<String> text = json ? console::warn : console::say;
        try (var _ = Interruption.listen()) {
            var report = new OperationRounds(net, setup.settings().cluster().rto(), time, this::tell, text)
                    .run(seeds, runs, postgresql);
            report.summary().forEach(text);
            if (json) {
                console.say(report.json(setup.build()));
            }
            if (setup.out().isPresent()) {
                Files.writeString(setup.out().get().resolve("report.json"), report.json(setup.build()));
            }
            return report.exitCode();
        }
    }

    private boolean refuses(TrialSettings settings, String options) {
        if (!settings.workload().isLight()) {
            console.warn("--live supports neither write_rate nor heavy_tails: its clients write at a fixed rate");
            return true;
        }
        if (!Account.isRoot()) {
            console.warn("--live requires root to create network namespaces: sudo matriarch simulate " + options);
            return true;
        }
        return false;
    }

    private int run(TrialSettings settings, List<StoredPlan> plans, int nodes, Mode mode, Seeds seeds)
            throws IOException {
        if (refuses(settings, mode.words())) {
            return Outcome.USAGE;
        }
        began = time.ticker().nanos();
        try (var _ = Interruption.listen()) {
            return inALab(settings, plans, nodes, mode, seeds);
        }
    }

    private int inALab(TrialSettings settings, List<StoredPlan> plans, int nodes, Mode mode, Seeds seeds)
            throws IOException {
        var failure = "";
        var interrupted = false;
        try (var lab = Lab.build(
                net, plans.getFirst().plan().sync().declaredIn(settings.cluster()), nodes, time, this::tell)) {
            var whole = carryOut(lab, settings, plans, mode.tells());
            if (!whole || tally.violated() > 0) {
                console.say("the logs are kept in " + lab.keepLogs());
            }
            failure = whole ? "" : "the cluster did not recover, so the remaining trials were skipped";
        } catch (InterruptedException stopped) {
            interrupted = true;
        } catch (InstallationFailure broken) {
            interrupted = Thread.interrupted();
            failure = interrupted ? "" : broken.sentence();
        }
        var facts = setup.liveFacts(
                mode.words(),
                mode.replay(),
                seeds,
                seeds.count() * runs,
                interrupted || !failure.isEmpty(),
                time.ticker().nanos() - began);
        simulate(settings, plans, nodes);
        var report = ReportAssembler.ofLiveTrials(
                facts, settings, tally, new Report.Live(comparison.rows(), List.copyOf(notDone)));
        publish(report);
        if (!failure.isEmpty()) {
            console.warn(failure);
        }
        return failure.isEmpty() || tally.violated() > 0 ? report.exitCode() : Outcome.INTERNAL;
    }

    /** The same plans, those that were carried out. */
    private void simulate(TrialSettings settings, List<StoredPlan> plans, int nodes) {
        var done = (int) ((tally.trials() + runs - 1) / runs);
        if (done == 0) {
            return;
        }
        tell("simulating the same plans, %d times each".formatted(SIMULATED));
        try (var runner = environment.runners().get()) {
            for (var plan : plans.subList(0, done)) {
                for (var seed = 1; seed <= SIMULATED; seed++) {
                    comparison.addSimulated(
                            runner.run(settings, plan.plan().on(nodes), seed, History.Precision.MOMENTS));
                }
            }
        }
    }

    /** Returns whether the cluster is healthy at the end. */
    private boolean carryOut(Lab lab, TrialSettings settings, List<StoredPlan> plans, boolean tells)
            throws InterruptedException {
        try (var trials = new LiveTrial(lab, settings.length().minus(settings.faultsUntil()))) {
            return carryOut(trials, lab, plans, tells);
        }
    }

    private boolean carryOut(LiveTrial trials, Lab lab, List<StoredPlan> plans, boolean tells)
            throws InterruptedException {
        var number = 0;
        for (var plan : plans) {
            for (var run = 1; run <= runs; run++) {
                number++;
                var story = new TracePrinter(TracePrinter.TO_THE_END);
                var result = trials.run(
                        plan.plan().on(lab.hosts().size()), plan.seed().orElse(1), story);
                tally.add(result.result());
                comparison.addReal(result.result());
                notDone.addAll(result.notDone());
                tell("%d/%d  %s".formatted(number, plans.size() * runs, LiveTrialLine.sentence(result)));
                if (tells) {
                    story.tell(result.result()).forEach(console::say);
                }
                if (!result.result().violations().isEmpty()) {
                    keep(lab, number, plan, story, result.result());
                }
                if (!result.isWhole()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Keeps the logs, plan and trace of a trial with a violation. */
    private void keep(Lab lab, int number, StoredPlan plan, TracePrinter story, TrialResult result) {
        var name = lab.keepLogs().resolve("trial-%d".formatted(number));
        try {
            Files.writeString(Path.of(name + ".json"), PlanFile.write(plan));
            Files.write(Path.of(name + ".story"), story.tell(result));
        } catch (IOException full) {
            console.warn("cannot write the trace: " + full.getMessage());
        }
    }

    private void tell(String line) {
        console.warn("[%8s] %s".formatted(Units.millis((time.ticker().nanos() - began) / 1_000_000), line));
    }

    private void publish(Report report) throws IOException {
        SummaryText.of(report).forEach(console::say);
        if (setup.out().isPresent()) {
            ReportFiles.write(setup.out().get(), report, console);
        }
    }
}
