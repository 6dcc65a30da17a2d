package io.matriarch.simulator.trial;

import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.sla.Disruptions;
import io.matriarch.simulator.sla.Loss;
import io.matriarch.simulator.sla.Outage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a trial.
 *
 * @param digest of its history: the same in every run of the same seed and commit
 * @param traceEvents the number of trace events
 * @param coverage how often each branch was taken: faults that began, kinds of events, verdicts and reasons of the
 *     policy
 * @param cameRightIn the time from the last fault until the cluster stayed healthy, or until the trial's end
 * @param disruptions of a trial with stalls and no failure; empty for every other
 */
public record TrialResult(
        long seed,
        FaultPlan plan,
        List<Violation> violations,
        List<Outage> outages,
        List<Loss> losses,
        long digest,
        long traceEvents,
        long virtualNanos,
        SortedMap<String, Integer> coverage,
        Duration cameRightIn,
        Optional<Disruptions> disruptions) {

    /** The prefix of an exemption's key in {@link #coverage}; the invariant's number and the reason follow. */
    public static final String EXEMPTED = "excused ";

    /** One that was healthy from the end of its faults on. */
    public TrialResult(
            long seed,
            FaultPlan plan,
            List<Violation> violations,
            List<Outage> outages,
            List<Loss> losses,
            long digest,
            long traceEvents,
            long virtualNanos,
            SortedMap<String, Integer> coverage) {
        this(
                seed,
                plan,
                violations,
                outages,
                losses,
                digest,
                traceEvents,
                virtualNanos,
                coverage,
                Duration.ZERO,
                Optional.empty());
    }

    public TrialResult {
        violations = List.copyOf(violations);
        outages = List.copyOf(outages);
        losses = List.copyOf(losses);
        coverage = Collections.unmodifiableSortedMap(new TreeMap<>(coverage));
    }
}
