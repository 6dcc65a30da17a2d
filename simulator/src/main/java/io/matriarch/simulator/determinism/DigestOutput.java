package io.matriarch.simulator.determinism;

import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialRunner;
import io.matriarch.simulator.trial.TrialSettings;
import io.matriarch.simulator.trial.Trials;
import java.io.PrintWriter;

/** The lines that the second JVM prints on its standard output. */
public final class DigestOutput {

    static final String TRACE_EVENT = "happening ";

    private DigestOutput() {}

    /**
     * A line for the digest of every seed.
     *
     * @param trials in {@link History.Precision#WORDS}
     */
    public static void digests(Trials trials, Seeds seeds, PrintWriter out) throws InterruptedException {
        trials.run(
                seeds,
                _ -> false,
                (trial, _) -> out.println(Digest.of(trial.result()).line()));
        out.flush();
    }

    /** A line for everything that happens in one trial. */
    public static void traceEvents(
            TrialRunner runner, TrialSettings settings, FaultPlan plan, long seed, PrintWriter out) {
        runner.run(
                settings,
                plan,
                seed,
                History.Precision.WORDS,
                (at, traceEvent) -> out.println(TRACE_EVENT + line(at, traceEvent.toString())));
        out.flush();
    }

    static String line(long atNanos, String traceEvent) {
        return atNanos + " ns " + traceEvent.replace('\n', ' ').replace('\r', ' ');
    }
}
