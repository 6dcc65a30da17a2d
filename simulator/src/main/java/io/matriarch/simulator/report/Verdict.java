package io.matriarch.simulator.report;

import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.report.Report.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The verdict of a run: its outcome, then the bounds and their margins. */
final class Verdict {

    private final Outcome outcome;
    private final RunFacts facts;
    private final Report.Settings settings;

    Verdict(Outcome outcome, RunFacts facts, Report.Settings settings) {
        this.outcome = outcome;
        this.facts = facts;
        this.settings = settings;
    }

    /** The sentences on trials; the first stands for the run. */
    String ofTrials(Tally tally, List<Report.Figure> figures) {
        var sentences = new ArrayList<String>();
        sentences.add(howItEnded(tally, figures));
        sentences.addAll(promises(tally));
        if (settings.pgRpoBytes() == 0 && settings.leastNodes() == 2) {
            sentences.add(
                    "With pg_rpo 0 and two instances, writes block while either instance is down; meeting pg_rto requires three instances, or pg_sync_strict: false.");
        }
        return String.join(" ", sentences);
    }

    private String howItEnded(Tally tally, List<Report.Figure> figures) {
        var trials = "%s of profile %s".formatted(Units.counted(tally.trials(), "trial"), facts.profile());
        if (facts.interrupted()) {
            trials += " (stopped before all %s were run)".formatted(Units.count(facts.requested()));
        }
        var rows = tally.violationRows();
        if (!rows.isEmpty()) {
            var gravest = rows.stream()
                    .max((a, b) -> Outcome.of(kind(a)).compareTo(Outcome.of(kind(b))))
                    .orElseThrow();
            return "%s: an invariant was violated in %s of %s, first in seed %d: %s."
                    .formatted(
                            capitals(outcome),
                            Units.count(tally.violated()),
                            trials,
                            gravest.seeds().getFirst(),
                            gravest.sentence());
        }
        var missed = figures.stream()
                .filter(figure -> figure.status() == Status.MISSED)
                .findFirst();
        if (outcome != Outcome.PASSED) {
            return "%s in %s: %s."
                    .formatted(
                            capitals(outcome),
                            trials,
                            missed.map(figure -> "%s is %s, but the target is %s"
                                            .formatted(figure.name(), figure.measured(), figure.target()))
                                    .orElse("see the figures"));
        }
        return tally.trials() == 0 ? "No trials were run." : passed(tally, trials);
    }

    private static String passed(Tally tally, String trials) {
        var bugs = tally.exemptedTrials(Exemption.Kind.KNOWN_BUG);
        var limits = tally.exemptedTrials(Exemption.Kind.DESIGN_LIMIT);
        return bugs + limits == 0
                ? "No invariant was violated in %s.".formatted(trials)
                : "No invariant was violated in %s except under exemptions: known bugs in %s, limits of the design in %s."
                        .formatted(trials, Units.counted(bugs, "trial"), Units.counted(limits, "trial"));
    }

    private static Invariant.Kind kind(Report.ViolationRow row) {
        return Invariant.Kind.valueOf(row.kind());
    }

    private static String capitals(Outcome outcome) {
        return outcome.words().toUpperCase(Locale.ROOT);
    }

    private List<String> promises(Tally tally) {
        var rto = tally.rto().total();
        var rpo = tally.rpo();
        if (tally.trials() == 0) {
            return List.of();
        }
        if (rto.count() == 0) {
            return rpo.allLosses() == 0
                    ? List.of("No outage was in scope, so RTO and RPO were not measured.")
                    : List.of("No outage was in scope, so RTO was not measured.", loss(rpo));
        }
        return List.of(
                "With these settings RTO p99 is %s, worst %s; pg_rto %s %s."
                        .formatted(
                                Units.millis(rto.p99()),
                                Units.millis(rto.max()),
                                Units.millis(settings.pgRtoMs()),
                                margin(settings.pgRtoMs() - rto.max(), true)),
                loss(rpo));
    }

    /** Of all that clients lost, under an exemption or not. */
    private String loss(Report.Rpo rpo) {
        var all = rpo.allPerOutage();
        var left = settings.pgRpoBytes() - all.max();
        var exempt = left < 0 && rpo.perOutage().max() <= settings.pgRpoBytes();
        return "RPO p99 is %s, worst %s; pg_rpo %s %s."
                .formatted(
                        Units.bytes(all.p99()),
                        Units.bytes(all.max()),
                        Units.bytes(settings.pgRpoBytes()),
                        exempt
                                ? "is exceeded by %s under an exemption".formatted(Units.bytes(-left))
                                : margin(left, false));
    }

    private static String margin(long left, boolean isTime) {
        var amount = isTime ? Units.millis(Math.abs(left)) : Units.bytes(Math.abs(left));
        return left >= 0 ? "is met with a margin of " + amount : "is missed by " + amount;
    }

    static String ofMutants(List<Report.MutantRow> mutants) {
        var survivors = mutants.stream()
                .filter(mutant -> !mutant.caught() || !mutant.exercised())
                .map(Report.MutantRow::name)
                .toList();
        return survivors.isEmpty()
                ? "All %d injected bugs were caught.".formatted(mutants.size())
                : "%s: %d of %d injected bugs were not caught: %s."
                        .formatted(
                                capitals(Outcome.MUTANT_SURVIVED),
                                survivors.size(),
                                mutants.size(),
                                String.join(", ", survivors));
    }

    static String ofDeterminism(Report.Determinism determinism) {
        return determinism.mismatches() == 0
                ? "%s gave identical traces in two JVMs.".formatted(Units.counted(determinism.seeds(), "seed"))
                : "%s: %s of %s differ in another JVM, first seed %s."
                        .formatted(
                                capitals(Outcome.NOT_DETERMINISTIC),
                                Units.count(determinism.mismatches()),
                                Units.counted(determinism.seeds(), "seed"),
                                Optional.of(determinism.differing())
                                        .filter(seeds -> !seeds.isEmpty())
                                        .map(seeds -> seeds.getFirst().toString())
                                        .orElse("unknown"));
    }
}
