package io.matriarch.simulator.report;

import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.sla.Disruptions;
import io.matriarch.simulator.sla.Loss;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.sla.UsualOutage;
import io.matriarch.simulator.trial.TrialResult;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sums up trials from any thread. The result does not depend on their order, and memory grows by about ten numbers per
 * outage.
 */
public final class Tally {

    private static final int SEEDS_KEPT = 10;

    private final OutageSample outages = new OutageSample();
    private final Sample failures = new Sample();
    private final LossTally lostInScope = new LossTally();
    private final LossTally lost = new LossTally();
    private final ExemptionTally exemptions = new ExemptionTally();
    private final Map<Invariant, Broken> broken = new EnumMap<>(Invariant.class);
    private final TreeMap<String, FaultTally> faults = new TreeMap<>();
    private final TreeMap<String, Excluded> excluded = new TreeMap<>();
    private final TreeMap<String, Long> excludedTrials = new TreeMap<>();
    private final TreeMap<String, long[]> coverage = new TreeMap<>();
    private final TreeMap<String, long[]> exempted = new TreeMap<>();
    private final WorstSeeds worst = new WorstSeeds();
    private Outcome outcome = Outcome.PASSED;
    private long trials;
    private long violated;
    private Report.NeedlessFailovers needless = new Report.NeedlessFailovers(0, 0, 0, 0, 0, 0);
    private long virtualNanos;

    private long worstRtoMs;

    /** An invariant that did not hold in some trials. */
    private static final class Broken {
        private final NavigableMap<Long, String> firstSeeds = new TreeMap<>();
        private long trials;
    }

    /** Outages and losses that do not count, for one reason. */
    private static final class Excluded {
        private long outages;
        private long longestMs;
        private long losses;
        private long mostBytes;
    }

    public synchronized void add(TrialResult result) {
        trials++;
        virtualNanos += result.virtualNanos();
        worst.add(result);
        violations(result);
        result.outages().forEach(this::outage);
        result.losses().forEach(this::loss);
        var inScope =
                result.outages().stream().filter(o -> o.excluded().isEmpty()).count();
        lostInScope.add(
                result.losses().stream().filter(l -> l.excluded().isEmpty()).toList(), inScope);
        lost.add(result.losses(), inScope);
        result.coverage().forEach(this::coverage);
        exemptions.add(result);
        countExclusions(result);
        result.disruptions().ifPresent(this::disruptions);
        for (var fault : WorstSeeds.faults(result)) {
            fault(fault).trial(!result.violations().isEmpty());
        }
    }

    private void violations(TrialResult result) {
        if (result.violations().isEmpty()) {
            return;
        }
        violated++;
        for (var invariant : result.violations().stream()
                .map(Violation::invariant)
                .distinct()
                .toList()) {
            outcome = outcome.and(Outcome.of(invariant.kind()));
            var entry = broken.computeIfAbsent(invariant, _ -> new Broken());
            entry.trials++;
            entry.firstSeeds.put(result.seed(), first(result, invariant));
            if (entry.firstSeeds.size() > SEEDS_KEPT) {
                entry.firstSeeds.pollLastEntry();
            }
        }
    }

    private static String first(TrialResult result, Invariant invariant) {
        return result.violations().stream()
                .filter(violation -> violation.invariant() == invariant)
                .findFirst()
                .map(Violation::what)
                .orElse("");
    }

    private void outage(Outage outage) {
        var millis = OutageSample.millis(outage.total());
        if (outage.excluded().isPresent()) {
            var reason = excluded.computeIfAbsent(outage.excluded().get(), _ -> new Excluded());
            reason.outages++;
            reason.longestMs = Math.max(reason.longestMs, millis);
            fault(outage.cause()).exclude();
        } else {
            outages.add(outage);
            if (FaultKind.of(outage.cause())
                    .flatMap(UsualOutage::of)
                    .filter(UsualOutage::looksSlow)
                    .isEmpty()) {
                failures.add(millis);
            }
            worstRtoMs = Math.max(worstRtoMs, millis);
            fault(outage.cause()).outage(millis);
        }
    }

    /** The phases of operations share one count. An outage under an exemption is counted as that. */
    private void countExclusions(TrialResult result) {
        result.outages().stream()
                .flatMap(outage -> outage.excluded().stream())
                .filter(reason -> !reason.equals(Exemption.ORCHESTRATOR_RETURNED.reason()))
                .map(reason ->
                        reason.startsWith(Outages.ONE_HOST_LOST) ? Outages.ONE_HOST_LOST + "an operation" : reason)
                .distinct()
                .forEach(reason -> excludedTrials.merge(reason, 1L, Long::sum));
    }

    private void loss(Loss loss) {
        if (loss.excluded().isPresent()) {
            var reason = excluded.computeIfAbsent(loss.excluded().get(), _ -> new Excluded());
            reason.losses++;
            reason.mostBytes = Math.max(reason.mostBytes, loss.bytes());
            fault(loss.cause()).exclude();
        }
        fault(loss.cause()).loss(loss.bytes());
    }

    private void disruptions(Disruptions trial) {
        needless = new Report.NeedlessFailovers(
                needless.trials() + 1,
                needless.trialsWithFailover() + (trial.hasFailover() ? 1 : 0),
                needless.leaderChanges() + trial.leaderChanges(),
                needless.killedProcesses() + trial.killedProcesses(),
                needless.journalEvents() + trial.journalEvents(),
                Math.max(needless.mostJournalEvents(), trial.journalEvents()));
    }

    private void coverage(String branch, int times) {
        var counts = branch.startsWith(TrialResult.EXEMPTED)
                ? exempted.computeIfAbsent(branch.substring(TrialResult.EXEMPTED.length()), _ -> new long[2])
                : coverage.computeIfAbsent(branch, _ -> new long[2]);
        counts[0] += times;
        counts[1]++;
    }

    private FaultTally fault(String word) {
        return faults.computeIfAbsent(word, _ -> new FaultTally());
    }

    /** The outcome by the invariants alone. */
    public synchronized Outcome outcome() {
        return outcome;
    }

    public synchronized long trials() {
        return trials;
    }

    /** Trials in which an invariant did not hold. */
    public synchronized long violated() {
        return violated;
    }

    /** Trials that needed an exemption of that kind. */
    synchronized long exemptedTrials(Exemption.Kind kind) {
        return exemptions.trials(kind);
    }

    /** The exemptions that trials needed. */
    public synchronized Report.Exemptions exemptions() {
        return exemptions.rows();
    }

    /** For each reason, the number of trials with an outage that it excludes from {@code pg_rto}. */
    public synchronized SortedMap<String, Long> excludedTrials() {
        return new TreeMap<>(excludedTrials);
    }

    synchronized Optional<Report.NeedlessFailovers> needlessFailovers() {
        return Optional.of(needless).filter(counted -> counted.trials() > 0);
    }

    public synchronized double virtualHours() {
        return virtualNanos / 3.6e12;
    }

    /** The outages in scope but for those of a primary that looks slow, which is given most of {@code pg_rto} on purpose. */
    Distribution rtoOfFailures() {
        return failures.distribution();
    }

    /** The longest outage in scope. */
    public synchronized long worstRtoMillis() {
        return worstRtoMs;
    }

    synchronized Report.Rto rto() {
        return outages.rto();
    }

    synchronized Report.Rpo rpo() {
        return lostInScope.beside(lost);
    }

    synchronized List<Report.ViolationRow> violationRows() {
        return broken.entrySet().stream()
                .map(entry -> new Report.ViolationRow(
                        entry.getKey().number(),
                        entry.getKey().sentence(),
                        entry.getKey().kind().name(),
                        entry.getValue().trials,
                        List.copyOf(entry.getValue().firstSeeds.keySet()),
                        entry.getValue().firstSeeds.firstEntry().getValue()))
                .toList();
    }

    synchronized List<Report.FaultRow> faultRows() {
        return faults.entrySet().stream()
                .map(entry -> entry.getValue().row(entry.getKey()))
                .toList();
    }

    synchronized List<Report.Exclusion> exclusions() {
        return excluded.entrySet().stream()
                .map(entry -> new Report.Exclusion(
                        entry.getKey(),
                        entry.getValue().outages,
                        entry.getValue().longestMs,
                        entry.getValue().losses,
                        entry.getValue().mostBytes))
                .toList();
    }

    synchronized List<Report.ExemptedInvariant> exemptedInvariants() {
        return exempted.entrySet().stream()
                .map(entry -> Report.ExemptedInvariant.of(entry.getKey(), entry.getValue()[0], entry.getValue()[1]))
                .toList();
    }

    synchronized Report.Coverage coverageReport() {
        var taken = coverage.entrySet().stream()
                .map(entry -> new Report.CoverageRow(entry.getKey(), entry.getValue()[0], entry.getValue()[1]))
                .toList();
        var never = CoverageCatalogue.branches().stream()
                .filter(branch -> !coverage.containsKey(branch))
                .toList();
        return new Report.Coverage(taken, never);
    }

    synchronized List<Report.WorstSeed> worstSeeds(String replayCommand) {
        return worst.rows(replayCommand);
    }
}
