package io.matriarch.simulator.report;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.report.Report.Figure;
import io.matriarch.simulator.report.Report.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares a run's figures with the targets of the product and the simulator. */
final class TargetChecks {

    private static final long ASYNC_P99_MS = 20_000;
    private static final long QUORUM_P99_MS = 3_000;

    private static final int MUTANTS = 25;

    private final RunFacts facts;
    private final ClusterSettings settings;
    private final List<Figure> figures = new ArrayList<>();
    private Outcome outcome = Outcome.PASSED;

    TargetChecks(RunFacts facts, ClusterSettings settings) {
        this.facts = facts;
        this.settings = settings;
    }

    List<Figure> all() {
        return List.copyOf(figures);
    }

    /** The outcome that follows from the missed targets. */
    Outcome outcome() {
        return outcome;
    }

    TargetChecks trials(Tally tally) {
        var rto = tally.rto().total();
        percentile(tally.rtoOfFailures());
        bound(
                "RTO, worst",
                "at most pg_rto, " + Units.millis(settings.rto().toMillis()),
                rto.count() == 0 ? Optional.empty() : Optional.of(rto.max()),
                settings.rto().toMillis(),
                Units.millis(rto.max()),
                Outcome.SLA_MISSED);
        loss(tally.rpo());
        tally.needlessFailovers().ifPresent(this::needless);
        return this;
    }

    private void percentile(Distribution rto) {
        var quorum = settings.rpoBytes() == 0;
        var isDefault = quorum && Profile.named(facts.profile()).durability() == Profile.Durability.AS_SET;
        var name = quorum ? "RTO p99, one fault, quorum mode" : "RTO p99, one fault, async mode";
        var delay = isDefault ? SyncLayout.withoutRpo(settings.rto()).failoverDelay() : Duration.ZERO;
        var most = quorum ? QUORUM_P99_MS + delay.toMillis() : ASYNC_P99_MS;
        var target = "at most %s with the default pg_rto, unless the primary looks slow".formatted(Units.millis(most));
        if (!Profile.named(facts.profile()).isCoveredByRto()) {
            figures.add(new Figure(name, target, "this profile has concurrent faults", Status.NOT_MEASURED));
        } else if (!settings.rto().equals(ClusterSettings.DEFAULT_RTO)
                || facts.ownSettings()
                || Profile.named(facts.profile()).durability() == Profile.Durability.DRAWN_QUORUM) {
            figures.add(new Figure(name, target, "custom settings are in use", Status.NOT_MEASURED));
        } else {
            bound(
                    name,
                    target,
                    rto.count() == 0 ? Optional.empty() : Optional.of(rto.p99()),
                    most,
                    Units.millis(rto.p99()),
                    Outcome.SLA_MISSED);
        }
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // a figure that may not have been measured
    private void bound(
            String name, String target, Optional<Long> measured, long most, String shown, Outcome whenMissed) {
        if (measured.isEmpty()) {
            figures.add(new Figure(name, target, "no outage in scope", Status.NOT_MEASURED));
            return;
        }
        var met = measured.get() <= most;
        figures.add(new Figure(name, target, shown, met ? Status.MET : Status.MISSED));
        outcome = met ? outcome : outcome.and(whenMissed);
    }

    /** Shows the worst of all losses; only one without an exemption fails the run. */
    private void loss(Report.Rpo rpo) {
        var name = "RPO, worst";
        var most = settings.rpoBytes();
        var target = "at most pg_rpo, " + Units.bytes(most);
        var all = rpo.allPerOutage();
        if (all.max() > most && rpo.perOutage().max() <= most) {
            figures.add(new Figure(name, target, Units.bytes(all.max()), Status.EXEMPT));
        } else {
            bound(
                    name,
                    target,
                    all.count() == 0 ? Optional.empty() : Optional.of(all.max()),
                    most,
                    Units.bytes(all.max()),
                    Outcome.SAFETY_VIOLATED);
        }
    }

    private void needless(Report.NeedlessFailovers needless) {
        bound(
                "needless failovers",
                "none",
                Optional.of(needless.trialsWithFailover()),
                0,
                "in %s of %s, with %s of primary and %s killed"
                        .formatted(
                                Units.count(needless.trialsWithFailover()),
                                Units.counted(needless.trials(), "trial"),
                                Units.counted(needless.leaderChanges(), "change"),
                                needless.killedProcesses() == 1
                                        ? "1 process"
                                        : Units.count(needless.killedProcesses()) + " processes"),
                Outcome.SAFETY_VIOLATED);
    }

    TargetChecks mutants(List<Report.MutantRow> mutants) {
        var caught = mutants.stream()
                .filter(mutant -> mutant.caught() && mutant.exercised())
                .count();
        var met = caught == mutants.size() && caught >= MUTANTS;
        figures.add(new Figure(
                "mutants caught",
                "all, and at least " + MUTANTS,
                "%d of %d".formatted(caught, mutants.size()),
                met ? Status.MET : Status.MISSED));
        outcome = caught == mutants.size() ? outcome : outcome.and(Outcome.MUTANT_SURVIVED);
        return this;
    }

    TargetChecks determinism(Report.Determinism determinism) {
        var met = determinism.mismatches() == 0;
        figures.add(new Figure(
                "seeds that differ in another JVM",
                "0",
                "%s of %s".formatted(Units.count(determinism.mismatches()), Units.count(determinism.seeds())),
                met ? Status.MET : Status.MISSED));
        outcome = met ? outcome : outcome.and(Outcome.NOT_DETERMINISTIC);
        return this;
    }
}
