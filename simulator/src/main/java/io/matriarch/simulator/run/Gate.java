package io.matriarch.simulator.run;

import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.report.Tally;
import io.matriarch.simulator.report.Units;
import io.matriarch.simulator.trial.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The fixed seed ranges and the regressions that have to pass before a release. */
public final class Gate {

    private static final List<Part> PARTS = List.of(
            new Part("standbys", new Seeds(1, 300)),
            new Part("single-fault", new Seeds(1, 200)),
            new Part("swarm", new Seeds(1, 100)),
            new Part("cascade", new Seeds(1, 100)),
            new Part("moments", new Seeds(1, 100)),
            new Part("harm", new Seeds(1, 50)),
            new Part("default-operations", new Seeds(401, 460)),
            new Part("async-single-fault", new Seeds(1, 1_100)),
            new Part("async-swarm", new Seeds(1, 1_100)),
            new Part("async-cascade", new Seeds(1, 400)),
            new Part("async-moments", new Seeds(1, 600)),
            new Part("async-standby-cluster", new Seeds(1, 200)),
            new Part("quorum", new Seeds(1, 400)),
            new Part("quorum-swarm", new Seeds(1, 400)),
            new Part("quorum-cascade", new Seeds(1, 400)),
            new Part("quorum-moments", new Seeds(1, 400)),
            new Part("sync-single-fault", new Seeds(1, 40)),
            new Part("sync-cascade", new Seeds(1, 40)),
            new Part("sync-moments", new Seeds(1, 40)),
            new Part("sync-no-orchestrator-cascade", new Seeds(1, 20)),
            new Part("async-harm", new Seeds(1, 100)),
            new Part("quorum-harm", new Seeds(1, 100)),
            new Part("storage", new Seeds(1, 300)),
            new Part("async-storage", new Seeds(1, 100)),
            new Part("operations", new Seeds(1, 210)),
            new Part("async-operations", new Seeds(251, 340)),
            new Part("sync-operations", new Seeds(341, 400)),
            new Part("async-sites", new Seeds(1, 12)),
            new Part("quorum-sites", new Seeds(41, 52)),
            new Part("async-operator", new Seeds(1, 70)),
            new Part("quorum-operator", new Seeds(71, 120)));
    /** Stalls under a high write rate, and no failure. */
    private static final List<Part> BUSY =
            List.of(new Part("async-busy", new Seeds(1, 40)), new Part("quorum-busy", new Seeds(1, 40)));

    /** The agents decide. These trials take about three times as long. */
    private static final List<Part> UNATTENDED = Stream.of("no-orchestrator", "no-orchestrator-cascade", "hand-over")
            .flatMap(profile -> Stream.of(profile, "async-" + profile, "quorum-" + profile))
            .map(profile -> new Part(profile, new Seeds(1, 50)))
            .toList();

    private static final Duration MOST = Duration.ofMinutes(3);

    private record Part(String profile, Seeds seeds) {}

    private final TrialEnvironment environment;
    private final RunOptions setup;
    private final Console console;

    public Gate(TrialEnvironment environment, RunOptions setup, Console console) {
        this.environment = environment;
        this.setup = setup;
        this.console = console;
    }

    /** Runs all of it, also when a part fails; the worst counts. */
    public int run() throws IOException {
        var began = environment.wall().nanos();
        var worst = 0;
        var needed = new ExemptionBudget();
        var complete = true;
        for (var part : Stream.of(PARTS, BUSY, UNATTENDED).flatMap(List::stream).toList()) {
            var own = setup.with(Profile.named(part.profile())).inside(part.profile());
            console.say("== %s, seeds %s".formatted(part.profile(), part.seeds()));
            var tally = new Tally();
            worst = worse(worst, new SeedRun(environment, own, console).run(part.seeds(), tally));
            needed.add(part.profile(), tally);
            complete &= tally.trials() == part.seeds().count();
            console.say("");
        }
        console.say("== regressions");
        var regressions = new Tally();
        worst = worse(worst, new CorpusRun(environment, setup, console).run(regressions));
        needed.add("regressions", regressions);
        if (complete && setup.config().isEmpty() && environment.budget().isPresent()) {
            worst = worse(worst, compare(environment.budget().get(), needed).exitCode());
        }
        var took = Duration.ofNanos(environment.wall().nanos() - began);
        console.say("gate: %s with faults, %s of busy clusters and %s without an orchestrator in %s%s"
                .formatted(
                        Units.counted(seeds(PARTS), "seed"),
                        Units.count(seeds(BUSY)),
                        Units.count(seeds(UNATTENDED)),
                        Units.millis(took.toMillis()),
                        took.compareTo(MOST) > 0
                                ? ", longer than the %s it should take".formatted(Units.millis(MOST.toMillis()))
                                : ""));
        return worst;
    }

    private static long seeds(List<Part> parts) {
        return parts.stream().mapToLong(part -> part.seeds().count()).sum();
    }

    /** An exemption that is new, or is needed more often, is a violation that no checker has reported. */
    private Outcome compare(ExemptionBudget budget, ExemptionBudget needed) throws IOException {
        console.say("");
        console.say("== exemption budget");
        var exceeded = budget.exceededBy(needed);
        exceeded.forEach(console::say);
        console.say(
                exceeded.isEmpty()
                        ? "PASS: no exemption is new or has grown"
                        : "FAIL: %s over the budget".formatted(Units.counted(exceeded.size(), "exemption")));
        if (setup.out().isPresent()) {
            var file = Files.writeString(setup.out().get().resolve(ExemptionBudget.FILE), needed.text());
            if (!needed.text().equals(budget.text())) {
                console.say("to make these counts the budget: cp %s %s".formatted(file, ExemptionBudget.SOURCE));
            }
        }
        return exceeded.isEmpty() ? Outcome.PASSED : Outcome.SAFETY_VIOLATED;
    }

    /** An internal error outranks every outcome. */
    static int worse(int one, int other) {
        if (one == Outcome.INTERNAL || other == Outcome.INTERNAL) {
            return Outcome.INTERNAL;
        }
        return outcome(one).and(outcome(other)).exitCode();
    }

    private static Outcome outcome(int exitCode) {
        return Arrays.stream(Outcome.values())
                .filter(outcome -> outcome.exitCode() == exitCode)
                .findFirst()
                .orElseThrow();
    }
}
