package io.matriarch.simulator.trial;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reference-counts conditions that several faults may hold at once. */
public final class OverlappingFaults {

    private final Map<String, Integer> held = new LinkedHashMap<>();

    /**
     * Holds a condition.
     *
     * @param what its name
     * @param begin called for the first holder
     * @param end called when the last holder releases it
     * @return the release, to be run once
     */
    public Runnable hold(String what, Runnable begin, Runnable end) {
        if (held.merge(what, 1, Integer::sum) == 1) {
            begin.run();
        }
        return () -> {
            if (held.merge(what, -1, Integer::sum) == 0) {
                end.run();
            }
        };
    }

    /** All of them in one. */
    public static Runnable all(Iterable<Runnable> ends) {
        var together = new ArrayList<Runnable>();
        ends.forEach(together::add);
        return () -> together.forEach(Runnable::run);
    }
}
