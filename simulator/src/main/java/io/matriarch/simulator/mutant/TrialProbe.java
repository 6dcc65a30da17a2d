package io.matriarch.simulator.mutant;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.EndlessException;
import io.matriarch.simulator.trial.TrialRunner;
import io.matriarch.simulator.trial.TrialSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Runs trials inside a mutant's class loader, using only JDK types, which both sides share. It takes a seed, and
 * returns the digest followed by the invariant's name and the description of each violation.
 */
public final class TrialProbe implements LongFunction<List<String>>, AutoCloseable {

    private static final Duration LONGER = Duration.ofSeconds(45);

    private final Mutant mutant;
    private final TrialSettings settings;
    private final TrialRunner trial;

    /**
     * A probe on the calling thread.
     *
     * @param mutant the name of the mutant whose scenario is run
     * @param runners a class that supplies {@link TrialRunner}s, by its name
     * @throws ReflectiveOperationException if that class is missing or cannot be instantiated
     */
    public TrialProbe(String mutant, String runners) throws ReflectiveOperationException {
        this.mutant = KnownMutants.named(mutant);
        settings = this.mutant.exposure().settings(lasting(TrialSettings.defaults(Calibration.shipped())));
        var supplier = Class.forName(runners, true, TrialProbe.class.getClassLoader())
                .asSubclass(Supplier.class)
                .getConstructor()
                .newInstance();
        trial = (TrialRunner) supplier.get();
    }

    /** Longer trials, for scenarios with several faults in a row. */
    private static TrialSettings lasting(TrialSettings usual) {
        return usual.with()
                .length(usual.length().plus(LONGER))
                .faultsUntil(usual.faultsUntil().plus(LONGER))
                .workload(Workload.REMOTE_ONLY)
                .build();
    }

    @Override
    public List<String> apply(long seed) {
        var result = trial.run(
                settings, mutant.exposure().plan(settings, seed), seed, History.Precision.MOMENTS, new JournalLimit());
        var answer = new ArrayList<String>();
        answer.add(Long.toString(result.digest()));
        for (var violation : result.violations()) {
            answer.add(violation.invariant().name());
            answer.add(violation.what());
        }
        return answer;
    }

    /** Ends a trial in which a mutant journals events without a pause: running it to its end takes minutes and shows nothing new. */
    private static final class JournalLimit implements History.Listener {

        /** Far above what any trial without a mutant writes. */
        private static final int MOST_EVENTS = 2_000;

        private int events;

        @Override
        public void on(long atNanos, TraceEvent traceEvent) {
            if (traceEvent instanceof TraceEvent.EventPersisted && ++events == MOST_EVENTS) {
                throw new EndlessException("%d events were journaled".formatted(events));
            }
        }
    }

    @Override
    public void close() {
        trial.close();
    }
}
