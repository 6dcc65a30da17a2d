package io.matriarch.simulator.invariant;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Collects the checkers' violations and exemptions, and limits repetitions. */
public final class Findings {

    /** The most violations of one invariant that a trial reports. */
    private static final int MOST = 5;

    private final Consumer<Violation> sink;
    private final Map<Invariant, Integer> reported = new EnumMap<>(Invariant.class);
    private final SortedMap<String, Integer> exempted = new TreeMap<>();

    public Findings(Consumer<Violation> sink) {
        this.sink = sink;
    }

    /** {@code invariant} did not hold. */
    public void violated(Invariant invariant, long atNanos, String what) {
        if (reported.merge(invariant, 1, Integer::sum) <= MOST) {
            sink.accept(new Violation(invariant, atNanos, what));
        }
    }

    /** {@code invariant} did not hold, under an exemption. */
    public void exempted(Invariant invariant, String why) {
        exempted.merge("%d %s".formatted(invariant.number(), why), 1, Integer::sum);
    }

    /** How often each exemption was used, by invariant number and reason. */
    public SortedMap<String, Integer> exempted() {
        return Collections.unmodifiableSortedMap(exempted);
    }
}
