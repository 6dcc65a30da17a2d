package io.matriarch.simulator.determinism;

import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialRunner;
import io.matriarch.simulator.trial.TrialSettings;
import io.matriarch.simulator.trial.Trials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Runs a range of seeds in this JVM and in a second one at the same time, and compares their traces. */
public final class DeterminismCheck {

    private final OtherJvm other;

    public DeterminismCheck(OtherJvm other) {
        this.other = other;
    }

    /**
     * Runs each seed in both JVMs.
     *
     * @param trials in {@link History.Precision#WORDS}
     * @param arguments by which the other JVM prints the digests of the same seeds
     * @param listener receives the trials of this JVM
     * @return seeds whose histories differ, in their order
     * @throws IOException when the other JVM cannot be started or fails
     */
    public List<Mismatch> run(Trials trials, Seeds seeds, List<String> arguments, Trials.Listener listener)
            throws IOException, InterruptedException {
        var here = new ArrayList<Digest>();
        try (var run = other.start(arguments)) {
            trials.run(seeds, _ -> false, (trial, progress) -> {
                here.add(Digest.of(trial.result()));
                listener.on(trial, progress);
            });
            return compare(here, run.lines());
        }
    }

    private static List<Mismatch> compare(List<Digest> here, List<String> lines) {
        var there = new TreeMap<Long, Digest>();
        lines.forEach(line -> Digest.read(line).ifPresent(digest -> there.put(digest.seed(), digest)));
        return here.stream()
                .filter(digest -> !digest.equals(there.get(digest.seed())))
                .map(digest -> new Mismatch(digest, Optional.ofNullable(there.get(digest.seed()))))
                .toList();
    }

    /**
     * Finds the first event in which two traces of a seed differ. An intermittent difference may not occur again.
     *
     * @param arguments make the second JVM print that trial's events
     */
    public Optional<Difference> explain(
            TrialRunner runner, TrialSettings settings, FaultPlan plan, long seed, List<String> arguments)
            throws IOException, InterruptedException {
        try (var run = other.start(arguments)) {
            var here = new ArrayList<String>();
            runner.run(
                    settings,
                    plan,
                    seed,
                    History.Precision.WORDS,
                    (at, traceEvent) -> here.add(DigestOutput.line(at, traceEvent.toString())));
            var there = run.lines().stream()
                    .filter(line -> line.startsWith(DigestOutput.TRACE_EVENT))
                    .map(line -> line.substring(DigestOutput.TRACE_EVENT.length()))
                    .toList();
            return Difference.between(here, there);
        }
    }
}
