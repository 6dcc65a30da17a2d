package io.matriarch.app.cli.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.time.Ticker;
import io.matriarch.simulator.determinism.OtherJvm;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.SyntheticTrials;
import io.matriarch.simulator.run.ExemptionBudget;
import io.matriarch.simulator.run.TrialEnvironment;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.trial.TrialResult;
import io.matriarch.simulator.trial.TrialRunner;
import io.matriarch.simulator.trial.TrialSettings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The command line, with trials that nobody runs. */
class SimulateCommandTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    private final TreeMap<Long, Invariant> broken = new TreeMap<>();
    private final List<StoredPlan> corpus = new ArrayList<>();
    private final List<Report.MutantRow> mutants = new ArrayList<>();
    private final List<String> dictated = new ArrayList<>();
    private Ticker wall = () -> 1_000;
    private long mismatches;
    private Optional<ExemptionBudget> budget = Optional.empty();
    private String out = "";
    private String err = "";

    @Test
    void passes() {
        assertThat(simulate("--seeds", "1..50")).isZero();
        assertThat(out)
                .contains("50 trials of profile single-fault, seeds 1..50")
                .contains("PASS No invariant was violated in 50 trials of profile single-fault.");
    }

    @Test
    void saysWhatViolatesSafety() {
        broken.put(17L, Invariant.KEY_BEFORE_PROMOTION);
        assertThat(simulate("--seeds", "1..50", "--profile", "swarm")).isEqualTo(1);
        assertThat(out)
                .contains("FAIL SAFETY VIOLATED: an invariant was violated in 1 of 50 trials")
                .contains("matriarch simulate --replay 17 --profile swarm");
    }

    @Test
    void exitsByTheKindOfTheInvariant() {
        broken.put(3L, Invariant.NO_OPERATION_STUCK);
        assertThat(simulate("--seeds", "1..20")).isEqualTo(3);
        broken.put(4L, Invariant.OUTAGE_WITHIN_RTO);
        assertThat(simulate("--seeds", "1..20")).isEqualTo(2);
        assertThat(simulate("--seeds", "5..20")).isZero();
    }

    @Test
    void writesReports() throws Exception {
        assertThat(simulate(
                        "--seeds", "1..20", "--out", directory.resolve("a/b").toString()))
                .isZero();
        var json =
                new ObjectMapper().readTree(directory.resolve("a/b/report.json").toFile());
        assertThat(json.path("run").path("trials").asInt()).isEqualTo(20);
        assertThat(Files.readString(directory.resolve("a/b/report.html"))).contains("Passed");
        assertThat(out).contains("report: file:");
    }

    @Test
    void runsInTheDefaultModeUnlessPgRpoIsDeclared() throws Exception {
        var file = Files.writeString(directory.resolve("async.conf"), "pg_rpo = 1048576\n");

        assertThat(simulate("--seeds", "1..5")).isZero();
        assertThat(out).contains("pg_rpo 0 B is met");
        assertThat(simulate("--seeds", "1..5", "--config", file.toString())).isZero();
        assertThat(out).contains("pg_rpo 1 MiB is met");
    }

    @Test
    void judgesSettingsOfOnesOwn() throws Exception {
        var file =
                Files.writeString(directory.resolve("mine.conf"), "pg_rto = 10\npg_rpo = 1048576\nprofile = swarm\n");
        assertThat(simulate("--config", file.toString(), "--seeds", "1..50")).isEqualTo(2);
        assertThat(out)
                .contains("profile swarm")
                .containsPattern("With these settings RTO p99 is .*, worst .*; pg_rto 10 s is missed by ")
                .contains("--config " + file);
    }

    @Test
    void replaysOneTrial() {
        broken.put(17L, Invariant.KEY_BEFORE_PROMOTION);
        assertThat(simulate("--replay", "17", "--until", "30")).isEqualTo(1);
        assertThat(out).contains("seed 17").contains("VIOLATED 15").contains("FAIL safety violated");
        assertThat(simulate("--replay", "18")).isZero();
    }

    @Test
    void shrinksAFailingSeed() throws Exception {
        broken.put(17L, Invariant.KEY_BEFORE_PROMOTION);
        assertThat(simulate("--shrink", "17", "--profile", "swarm", "--out", directory.toString()))
                .isEqualTo(1);
        assertThat(out).contains("\"faults\"");
        assertThat(Files.readString(directory.resolve("seed-17.json"))).contains("\"seed\" : 17");
        assertThat(simulate("--plan", directory.resolve("seed-17.json").toString()))
                .isEqualTo(1);
        assertThat(simulate("--shrink", "18")).isZero();
        assertThat(out).contains("seed 18 violates no invariant");
    }

    @Test
    void runsTheCorpus() {
        var plain = StoredPlan.of(17, new FaultPlan(3, List.of()));
        var plan = new StoredPlan(
                Optional.of("two-leaders"),
                Optional.of("once there were two"),
                plain.profile(),
                plain.seed(),
                plain.rto(),
                plain.rpoBytes(),
                plain.plan(),
                plain.workload());
        corpus.add(plan);
        assertThat(simulate("--corpus")).isZero();
        assertThat(out).contains("PASS: 1 plan, 0 failed");
        broken.put(17L, Invariant.KEY_BEFORE_PROMOTION);
        assertThat(simulate("--corpus")).isEqualTo(1);
        assertThat(out).contains("two-leaders: invariant 15");
    }

    @Test
    void theCorpusFailsOnAnExemptionThatIsNotInTheBudget() {
        LongStream.rangeClosed(1, 1_100).forEach(seed -> corpus.add(StoredPlan.of(seed, new FaultPlan(3, List.of()))));
        assertThat(simulate("--corpus")).isZero();
        budget = Optional.of(ExemptionBudget.parse(""));
        assertThat(simulate("--corpus")).isOne();
        assertThat(out).contains("FAIL: regressions: invariant 6, etcd had no quorum");
    }

    @Test
    void freshSeedsCoverEveryProfileByWeightAndGoOnAfterAFailure() throws Exception {
        var nanos = new AtomicLong();
        wall = () -> nanos.getAndAdd(10_000_000);
        broken.put(100_000_001L, Invariant.NO_FLAPPING);

        assertThat(simulate("--minutes", "1", "--out", directory.toString())).isEqualTo(3);

        var trials = new TreeMap<String, Long>();
        for (var line : Files.readAllLines(directory.resolve("summary.txt"))) {
            var words = line.split(" +", -1);
            trials.put(words[0], Long.valueOf(words[1]));
            assertThat(directory.resolve(words[0] + "/report.json"))
                    .content()
                    .contains("--seeds 100000000..%d --profile %s"
                            .formatted(99_999_999 + Long.parseLong(words[1]), words[0]));
        }
        assertThat(trials).containsOnlyKeys(Profile.generalNames());
        assertThat(trials.get("sync-operations")).isGreaterThan(5 * trials.getOrDefault("swarm", 0L));
        assertThat(nanos.get() / 1e9).isBetween(60.0, 66.0);
    }

    @Test
    void runsTheGate() {
        assertThat(simulate("--gate", "--jobs", "1")).isZero();
        assertThat(out)
                .contains("== standbys, seeds 1..300")
                .contains("== single-fault, seeds 1..200")
                .contains("== async-single-fault, seeds 1..1100")
                .contains("== async-swarm, seeds 1..1100")
                .contains("== async-cascade, seeds 1..400")
                .contains("== async-moments, seeds 1..600")
                .contains("== async-standby-cluster, seeds 1..200")
                .contains("== quorum, seeds 1..400")
                .contains("== quorum-swarm, seeds 1..400")
                .contains("== quorum-cascade, seeds 1..400")
                .contains("== quorum-moments, seeds 1..400")
                .contains("== async-busy, seeds 1..40")
                .contains("== quorum-busy, seeds 1..40")
                .contains("== storage, seeds 1..300")
                .contains("== operations, seeds 1..210")
                .contains("gate: 7,154 seeds");
        broken.put(1_100L, Invariant.NO_FLAPPING);
        assertThat(simulate("--gate")).isEqualTo(3);
    }

    @Test
    void theGateFailsOnANewExemptionAndWritesABudgetThatAllowsIt() throws Exception {
        budget = Optional.of(ExemptionBudget.parse(""));
        assertThat(simulate("--gate", "--out", directory.toString())).isOne();
        assertThat(out)
                .contains(
                        "single-fault: invariant 6, etcd had no quorum",
                        "not in the budget",
                        "to make these counts the budget: cp");
        budget = Optional.of(ExemptionBudget.parse(Files.readString(directory.resolve("exemption-budget.txt"))));
        assertThat(simulate("--gate")).isZero();
        assertThat(out).contains("PASS: no exemption is new or has grown");
    }

    @Test
    void profilesInQuorumModeMayLoseNothingWhateverTheSettingsSay() throws Exception {
        var file = Files.writeString(directory.resolve("mine.conf"), "pg_rpo = 1000\n");
        simulate("--profile", "quorum", "--config", file.toString(), "--seeds", "1..20");
        assertThat(out).contains("at most pg_rpo, 0 B").contains("--profile quorum --config " + file);
        simulate("--profile", "single-fault", "--config", file.toString(), "--seeds", "1..20");
        assertThat(out).contains("at most pg_rpo, 1000 B");
    }

    @Test
    void oneFaultInQuorumModeHasABoundOfItsOwn() {
        simulate("--profile", "quorum", "--seeds", "1..20");
        assertThat(out).contains("RTO p99, one fault, quorum mode").contains("at most 3 s");
    }

    @Test
    void tellsMutants() {
        mutants.add(new Report.MutantRow("no-margin", "lease", "no margin", true, true, 3, "invariant 13"));
        assertThat(simulate("--mutants")).isZero();
        mutants.add(new Report.MutantRow("no-epoch", "lease", "no epoch", false, true, 500, "nobody"));
        assertThat(simulate("--mutants")).isEqualTo(5);
        assertThat(out).contains("A MUTANT SURVIVED: 1 of 2 injected bugs were not caught: no-epoch.");
    }

    @Test
    void comparesTwoJvms() {
        assertThat(simulate("--check-determinism", "--seeds", "1..30", "--jobs", "3"))
                .isZero();
        assertThat(out).contains("30 seeds gave identical traces in two JVMs.");
        assertThat(dictated).containsExactly("--seeds 1..30 --profile single-fault --jobs 3");
        mismatches = 2;
        assertThat(simulate("--check-determinism", "--seeds", "1..30", "--jobs", "3"))
                .isEqualTo(4);
        assertThat(out).contains("NOT DETERMINISTIC: 2 of 30 seeds").contains("seed 1: here 0000000000000001");
        assertThat(dictated).last().asString().startsWith("--replay 1 ");
    }

    @Test
    void saysThatItFailedItself() {
        assertThat(simulate("--seeds", "1000000")).isEqualTo(70);
        assertThat(err).contains("internal error: the trial of seed 1000000 could not be run");
        assertThat(out).contains("STOPPED No trials were run.").doesNotContain("PASS");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--seeds 9..1                 | --seeds '9..1': expected a range such as 1..1000",
                "--seeds ten                  | --seeds 'ten': expected a range such as 1..1000",
                "--profile swam               | --profile 'swam': unknown profile",
                "--jobs 0                     | --jobs '0': the number of parallel trials must be from 1 to 999",
                "--replay x                   | --replay 'x': expected one seed, such as 17",
                "--shrink 1..2                | --shrink '1..2': expected one seed, such as 17",
                "--replay 1 --until x         | --until 'x': expected seconds of virtual time",
                "--replay 1 --shrink 1        | --replay and --shrink cannot be used together",
                "--replay 1 --seeds 1..2      | --seeds 1..2 cannot be used with --replay",
                "--until 5                    | --until 5 requires --replay or --plan",
                "--gate --profile swarm       | --profile swarm cannot be used with --gate",
                "--live --gate                | --live can be used with --seeds or --plan, but not with --gate",
                "--runs 3                     | --runs requires --live",
                "--live --output json         | --output requires --live --profile operations",
                "--postgresql /opt            | --postgresql requires --live --profile operations",
                "--live --profile operations --output xml | --output 'xml': expected text or json",
                "--live --profile operations --postgresql /nowhere | --postgresql '/nowhere': no such directory",
                "--live --runs x              | --runs 'x': the number of runs must be from 1 to 999",
                "--live --network mx          | --network 'mx': expected PREFIX:RANGE",
                "--live --profile power-lost  | power-lost is not supported with --live",
                "--live --profile quorum-busy | --live supports neither write_rate nor heavy_tails",
                "--config none.conf           | none.conf: file not found",
                "--plan none.json             | none.json: file not found",
                "--out /proc/none             | --out '/proc/none': cannot write reports to this directory",
                "--no-such-option             | Unknown option: '--no-such-option'",
            })
    void refusesWhatMakesNoSense(String arguments, String message) {
        assertThat(simulate(arguments.split(" "))).isEqualTo(64);
        assertThat(err).contains(message);
    }

    @Test
    void hasHelpWithExamplesAndExitCodes() {
        assertThat(simulate("--help")).isZero();
        assertThat(out).contains("Examples:").contains("Exit codes:").contains("--check-determinism");
    }

    private int simulate(String... arguments) {
        var answers = new StringWriter();
        var besides = new StringWriter();
        var code = new CommandLine(new SimulateCommand(this::laboratory))
                .setOut(new PrintWriter(answers, true))
                .setErr(new PrintWriter(besides, true))
                .execute(arguments);
        out = answers.toString();
        err = besides.toString();
        return code;
    }

    private TrialEnvironment laboratory() {
        return new TrialEnvironment(
                () -> new MadeUp(),
                wall,
                () -> 0,
                () -> List.copyOf(corpus),
                (_, progress) -> {
                    mutants.forEach(progress);
                    return List.copyOf(mutants);
                },
                this::otherJvm,
                budget);
    }

    /** Says what the made-up trials of such seeds would, and of the first few something else. */
    private OtherJvm.Run otherJvm(List<String> arguments) {
        dictated.add(String.join(" ", arguments));
        return new OtherJvm.Run() {
            @Override
            public List<String> lines() {
                return LongStream.rangeClosed(1, 30)
                        .mapToObj(seed -> "digest %d %016x 1000".formatted(seed, seed <= mismatches ? 0 : seed))
                        .toList();
            }

            @Override
            public void close() {}
        };
    }

    /** Breaks what is in {@link #broken}. */
    private final class MadeUp implements TrialRunner {
        @Override
        public TrialResult run(
                TrialSettings settings,
                FaultPlan plan,
                long seed,
                History.Precision precision,
                History.Listener... extra) {
            if (seed == 1_000_000) {
                throw new IllegalStateException("no such world");
            }
            var invariant = broken.get(seed);
            if (invariant != null) {
                return SyntheticTrials.violating(seed, invariant, "seen by nobody");
            }
            var result = SyntheticTrials.result(seed);
            return settings.cluster().rpoBytes() == 0
                    ? SyntheticTrials.with(seed, List.of(), withoutALease(result.outages()), List.of())
                    : result;
        }

        /** In quorum mode nobody waits for the end of one. */
        private static List<Outage> withoutALease(List<Outage> outages) {
            return outages.stream()
                    .filter(outage -> outage.total().toSeconds() < 3)
                    .toList();
        }
    }
}
