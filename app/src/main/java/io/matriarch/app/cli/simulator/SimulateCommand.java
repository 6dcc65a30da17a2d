package io.matriarch.app.cli.simulator;

import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.determinism.DigestOutput;
import io.matriarch.simulator.fault.PlanError;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.live.Feasibility;
import io.matriarch.simulator.report.BuildInfo;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.rounds.OperationRounds;
import io.matriarch.simulator.run.Console;
import io.matriarch.simulator.run.CorpusRun;
import io.matriarch.simulator.run.Failures;
import io.matriarch.simulator.run.Gate;
import io.matriarch.simulator.run.LiveRun;
import io.matriarch.simulator.run.OneTrial;
import io.matriarch.simulator.run.ReportFiles;
import io.matriarch.simulator.run.RunOptions;
import io.matriarch.simulator.run.SeedRun;
import io.matriarch.simulator.run.SelfTests;
import io.matriarch.simulator.run.TrialEnvironment;
import io.matriarch.simulator.settings.CustomSettings;
import io.matriarch.simulator.settings.SettingsFile;
import io.matriarch.simulator.settings.SettingsReading;
import io.matriarch.simulator.trace.TracePrinter;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialFailure;
import io.matriarch.simulator.trial.TrialSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code matriarch simulate}: validates the options and starts the run. */
@Command(
        name = "simulate",
        description = {
            "Test failover in a deterministic simulation with injected faults.",
            "Runs the production orchestrator and agents on virtual time and checks every invariant, pg_rto and"
                    + " pg_rpo. The default mode is --seeds. A seed gives the same trial on any machine, for the same commit."
        },
        exitCodeOnInvalidInput = Outcome.USAGE,
        exitCodeOnExecutionException = Outcome.INTERNAL,
        footer = {
            "",
            "Examples:",
            "  matriarch simulate --seeds 1..20000 --profile swarm --out report",
            "  matriarch simulate --profile quorum      one fault per trial, no data loss",
            "  matriarch simulate --config mine.conf    check the SLA with your own settings",
            "  matriarch simulate --minutes 30          fresh seeds of all profiles",
            "  matriarch simulate --replay 17           print the trace of one trial",
            "  matriarch simulate --shrink 17           minimize the plan of a failing seed",
            "  matriarch simulate --check-determinism --seeds 1..1000",
            "  matriarch simulate --plan agent-frozen   print the trace of a regression plan",
            "  matriarch simulate --mutants             check that injected bugs are caught",
            "  sudo matriarch simulate --live --seeds 1..50 --out report",
            "                                           inject the faults on real servers",
            "  sudo matriarch simulate --live --profile host-crashed --seeds 1..5 --runs 3",
            "  sudo matriarch simulate --live --plan mine.json --runs 5",
            "  sudo matriarch simulate --live --profile operations --seeds 1..30",
            "                                           one operation and one fault per seed",
            "",
            "Exit codes: 0 passed, 1 safety violated, 2 SLA missed, 3 liveness violated,",
            "4 not deterministic, 5 a mutant survived, 64 usage error, 70 internal error.",
            "If several apply, the order of precedence is 1, 4, 5, 2, 3."
        })
public final class SimulateCommand implements Subcommand, Callable<Integer> {

    private static final Seeds USUAL_SEEDS = new Seeds(1, 1_000);
    private static final Seeds USUAL_LIVE_SEEDS = new Seeds(1, 10);
    private static final Seeds FRESH_SEEDS = new Seeds(100_000_000, 999_999_999);
    private static final String USUAL_PROFILE = "single-fault";
    private static final Pattern SECONDS = Pattern.compile("([0-9]{1,5})(\\.[0-9]{1,3})?s?");

    private final Supplier<TrialEnvironment> laboratory;

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "Range of seeds to run, one trial each (default: 1..1000).")
    private @Nullable String seeds;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description =
                    "Fault profile: single-fault (default), pair, cascade, moments, swarm, gray, calm or bootstrap,"
                            + " in the default mode unless --config has pg_rpo, and in async mode with async- in front;"
                            + " standbys (they are lost, hung, slow or flapping);"
                            + " quorum, quorum-cascade, quorum-moments or quorum-swarm (single-fault, cascade, moments and swarm"
                            + " with pg_rpo 0); unusual or quorum-unusual (rare faults that no other profile uses); busy or"
                            + " quorum-busy (a high write rate with stalls of up to 5 s, where no failover may happen);"
                            + " harm or quorum-harm (only Matriarch and etcd fail);"
                            + " no-orchestrator, no-orchestrator-cascade or hand-over, also with quorum- in front (agents decide);"
                            + " storage, default-storage or async-storage (disks damage or lose WAL);"
                            + " operations, default-operations or async-operations"
                            + " (a fault at a phase of an operation); sites or quorum-sites (two sites change direction);"
                            + " operator or quorum-operator (sequences of careless commands); a fault"
                            + " area such as network; or a single fault such as host-crashed.")
    private @Nullable String profile;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Settings file (HOCON): pg_rto, pg_rpo, nodes, network, write_rate, local_client, heavy_tails, calibration, profile.")
    private @Nullable Path config;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Number of trials to run in parallel (default: the number of processors).")
    private @Nullable String jobs;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Directory for report.json and report.html (default: no report files).")
    private @Nullable Path out;

    @Option(names = "--replay", paramLabel = "SEED", description = "Print the full trace of one trial.")
    private @Nullable String replay;

    @Option(
            names = "--until",
            paramLabel = "T",
            description = "With --replay or --plan: stop at this second of the trial.")
    private @Nullable String until;

    @Option(
            names = "--shrink",
            paramLabel = "SEED",
            description = "Find the smallest plan that violates the same invariant as this seed.")
    private @Nullable String shrink;

    @Option(
            names = "--plan",
            paramLabel = "FILE|NAME",
            description = "Run a plan file (JSON) or a named regression plan, and print its trace.")
    private @Nullable Path plan;

    @Option(
            names = "--live",
            description =
                    "Run --seeds or --plan on a real cluster: PostgreSQL, etcd and sshd in network namespaces on this machine. Requires root."
                            + " With --profile operations, each seed (default: 1..18) runs one operation, such as a restore or a major upgrade, with a"
                            + " fault in a random phase, and checks acknowledged writes, equal contents, pg_amcheck, the outage and that nothing is stuck.")
    private boolean live;

    @Option(names = "--runs", paramLabel = "N", description = "With --live: number of runs of each plan (default: 1).")
    private @Nullable String runs;

    @Option(
            names = "--network",
            paramLabel = "PREFIX:RANGE",
            description = "With --live: name prefix and address range of the hosts (default: mx:10.99.0).")
    private @Nullable String network;

    @Option(
            names = "--postgresql",
            paramLabel = "DIR",
            description =
                    "With --live --profile operations: a directory with more PostgreSQL versions, as DIR/MAJOR/bin. Major upgrades need two versions.")
    private @Nullable Path postgresql;

    @Option(
            names = "--output",
            paramLabel = "text|json",
            description =
                    "With --live --profile operations: output format (default: text). With json, progress goes to stderr.")
    private @Nullable String output;

    @Option(names = "--mutants", description = "Inject each known bug and check that an invariant catches it.")
    private boolean mutants;

    @Option(
            names = "--check-determinism",
            description = "Run --seeds twice, the second time in another JVM, and compare the traces.")
    private boolean checkDeterminism;

    @Option(names = "--corpus", description = "Run all regression plans.")
    private boolean corpus;

    @Option(names = "--gate", description = "Run the fixed seeds and the regression plans.")
    private boolean gate;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "Run seeds of all general profiles for this long, from a random first seed. Most of the time goes to the profiles that find most bugs.")
    private @Nullable String minutes;

    @Option(names = "--dictate", hidden = true)
    private boolean dictate;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private CommandSpec spec;

    public SimulateCommand() {
        this(Laboratories::real);
    }

    /** The laboratory is created only when trials are to run. */
    SimulateCommand(Supplier<TrialEnvironment> laboratory) {
        this.laboratory = laboratory;
    }

    @Override
    public Integer call() {
        check();
        var console = Console.of(spec.commandLine().getOut(), spec.commandLine().getErr());
        var setup = setup();
        checkOperations(setup);
        try {
            return dictate ? dictate(setup) : run(setup, console);
        } catch (IOException | TrialFailure | IllegalStateException broken) {
            console.warn(Failures.describe(broken));
            return Outcome.INTERNAL;
        }
    }

    /** For {@code --check-determinism} in the JVM that started this one. */
    private int dictate(RunOptions setup) {
        var out = spec.commandLine().getOut();
        if (replay != null) {
            var seed = seed("--replay", replay);
            try (var runner = laboratory.get().runners().get()) {
                DigestOutput.traceEvents(
                        runner, setup.settings(), setup.settings().draw(setup.profile(), seed), seed, out);
            }
            return Outcome.PASSED.exitCode();
        }
        try {
            DigestOutput.digests(laboratory.get().trials(setup, History.Precision.WORDS), seeds(), out);
            return Outcome.PASSED.exitCode();
        } catch (InterruptedException stopped) {
            return Outcome.INTERNAL;
        }
    }

    private Seeds seeds() {
        return seeds == null ? USUAL_SEEDS : parsed("--seeds", seeds, Seeds::parse);
    }

    private int run(RunOptions setup, Console console) throws IOException {
        if (replay != null) {
            return new OneTrial(laboratory.get(), setup, console).replay(seed("--replay", replay), until());
        }
        if (live) {
            return live(setup, console);
        }
        if (plan != null) {
            var stored = stored(plan);
            return new OneTrial(laboratory.get(), setup, console).replay(stored, until());
        }
        if (shrink != null) {
            return new OneTrial(laboratory.get(), setup, console).shrink(seed("--shrink", shrink));
        }
        if (mutants) {
            return new SelfTests(laboratory.get(), setup, console).mutants();
        }
        if (minutes != null) {
            var time = Duration.ofMinutes(count("--minutes", "the number of minutes", minutes));
            var trials = laboratory.get();
            var first = FRESH_SEEDS.first() + Math.floorMod(trials.wall().nanos(), FRESH_SEEDS.count());
            return new SeedRun(trials, setup, console).runAllProfiles(time, first);
        }
        var range = seeds();
        if (checkDeterminism) {
            return new SelfTests(laboratory.get(), setup, console).determinism(range);
        }
        if (corpus) {
            return new CorpusRun(laboratory.get(), setup, console).run();
        }
        return gate
                ? new Gate(laboratory.get(), setup, console).run()
                : new SeedRun(laboratory.get(), setup, console).run(range);
    }

    private int live(RunOptions setup, Console console) throws IOException {
        var where = network == null ? LabNetwork.DEFAULT : parsed("--network", network, LabNetwork::parse);
        var run = new LiveRun(
                laboratory.get(),
                setup,
                where,
                runs == null ? 1 : count("--runs", "the number of runs", runs),
                console);
        if (plan != null) {
            return run.run(stored(plan), plan.toString());
        }
        if (runsOperations(setup)) {
            return run.runOperations(
                    seeds == null ? OperationRounds.ALL_OPERATIONS : seeds(),
                    Stream.ofNullable(postgresql).toList(),
                    "json".equals(output));
        }
        // Refuses a profile none of whose faults can be injected, before anything is built.
        parsed("--profile", setup.profile().name(), _ -> Feasibility.possible(setup.profile()));
        return run.run(seeds == null ? USUAL_LIVE_SEEDS : seeds());
    }

    /** Refuses options that contradict each other. */
    private void check() {
        var modes = Stream.of(
                        replay == null ? "" : "--replay",
                        shrink == null ? "" : "--shrink",
                        plan == null ? "" : "--plan",
                        mutants ? "--mutants" : "",
                        checkDeterminism ? "--check-determinism" : "",
                        corpus ? "--corpus" : "",
                        minutes == null ? "" : "--minutes",
                        gate ? "--gate" : "")
                .filter(mode -> !mode.isEmpty())
                .toList();
        if (modes.size() > 1) {
            throw usage("%s cannot be used together".formatted(String.join(" and ", modes)));
        }
        if (seeds != null && !modes.isEmpty() && !checkDeterminism) {
            throw usage("--seeds %s cannot be used with %s".formatted(seeds, modes.getFirst()));
        }
        if (until != null && replay == null && plan == null) {
            throw usage("--until %s requires --replay or --plan".formatted(until));
        }
        if (live && modes.stream().anyMatch(mode -> !mode.equals("--plan"))) {
            throw usage("--live can be used with --seeds or --plan, but not with " + String.join(", ", modes));
        }
        if (!live && (runs != null || network != null)) {
            throw usage("%s requires --live".formatted(runs == null ? "--network" : "--runs"));
        }
        if (profile != null && (gate || corpus || mutants || plan != null || minutes != null)) {
            throw usage("--profile %s cannot be used with %s".formatted(profile, modes.getFirst()));
        }
    }

    private boolean runsOperations(RunOptions setup) {
        return live
                && plan == null
                && OperationRounds.PROFILE.equals(
                        profile == null ? setup.profile().name() : profile);
    }

    private void checkOperations(RunOptions setup) {
        if (!runsOperations(setup) && (output != null || postgresql != null)) {
            throw usage(
                    "%s requires --live --profile operations".formatted(output == null ? "--postgresql" : "--output"));
        }
        if (output != null && !List.of("text", "json").contains(output)) {
            throw usage("--output '%s': expected text or json".formatted(output));
        }
        if (postgresql != null && !Files.isDirectory(postgresql)) {
            throw usage("--postgresql '%s': no such directory".formatted(postgresql));
        }
    }

    private RunOptions setup() {
        var own = settings();
        // Live rounds draw their own faults, and take none from a profile.
        var named = profile == null || (live && profile.equals(OperationRounds.PROFILE))
                ? own.profile().orElseGet(() -> Profile.named(USUAL_PROFILE))
                : parsed("--profile", profile, Profile::named);
        if (out != null) {
            try {
                ReportFiles.prepare(out);
            } catch (IOException no) {
                throw usage("--out '%s': cannot write reports to this directory: %s".formatted(out, no));
            }
        }
        return new RunOptions(
                own.trial(),
                own.declaresRpo(),
                named,
                Optional.ofNullable(config),
                jobs(),
                Optional.ofNullable(out),
                BuildInfo.read());
    }

    private CustomSettings settings() {
        var defaults = TrialSettings.defaults(Calibration.shipped());
        if (config == null) {
            return new CustomSettings(defaults, false, Optional.empty());
        }
        return switch (SettingsFile.load(config, defaults, Laboratories::calibration)) {
            case SettingsReading.Loaded(var settings) -> settings;
            case SettingsReading.Invalid(var errors) ->
                throw usage(errors.stream().map(error -> error.sentence()).collect(Collectors.joining("\n")));
        };
    }

    private StoredPlan stored(Path file) {
        var known = Files.exists(file) ? Optional.<StoredPlan>empty() : Laboratories.plan(file.toString());
        if (known.isPresent()) {
            return known.get();
        }
        return switch (PlanFile.load(file)) {
            case PlanReading.Read(var stored) -> stored;
            case PlanReading.Refused(List<PlanError> errors) ->
                throw usage(errors.stream().map(PlanError::sentence).collect(Collectors.joining("\n")));
        };
    }

    private int jobs() {
        return jobs == null
                ? Runtime.getRuntime().availableProcessors()
                : count("--jobs", "the number of parallel trials", jobs);
    }

    private int count(String option, String what, String text) {
        if (!text.matches("[1-9][0-9]{0,2}")) {
            throw usage("%s '%s': %s must be from 1 to 999".formatted(option, text, what));
        }
        return Integer.parseInt(text);
    }

    private long seed(String option, String text) {
        if (!text.matches("[0-9]{1,18}")) {
            throw usage("%s '%s': expected one seed, such as 17".formatted(option, text));
        }
        return Long.parseLong(text);
    }

    private Duration until() {
        if (until == null) {
            return TracePrinter.TO_THE_END;
        }
        if (!SECONDS.matcher(until).matches()) {
            throw usage("--until '%s': expected seconds of virtual time, such as 42 or 42.5s".formatted(until));
        }
        return Duration.ofMillis(Math.round(Double.parseDouble(until.replace("s", "")) * 1_000));
    }

    private <T> T parsed(String option, String text, Function<String, T> parse) {
        try {
            return parse.apply(text);
        } catch (IllegalArgumentException wrong) {
            throw usage("%s '%s': %s".formatted(option, text, rule(text, String.valueOf(wrong.getMessage()))));
        }
    }

    /** What is wrong, without the value in front of it. */
    private static String rule(String text, String message) {
        return Stream.of(text + ": ", "'" + text + "': ")
                .filter(message::startsWith)
                .findFirst()
                .map(value -> message.substring(value.length()))
                .orElse(message);
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
