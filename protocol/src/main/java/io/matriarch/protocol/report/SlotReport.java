package io.matriarch.protocol.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replication slots of users on one server.
 *
 * @param ready on a primary all of them; on a standby those whose consumers could go on there
 * @param unready on a standby the primary's other slots, each with the reason
 * @param warnings slots that were lost in a promotion, or that retain WAL for no consumer
 * @param wantsRestart whether a standby has fetched copies of logical slots, which PostgreSQL loads only when it starts
 */
public record SlotReport(
        List<String> ready, SortedMap<String, String> unready, List<String> warnings, boolean wantsRestart) {

    public static final SlotReport NONE = of(List.of());

    /** In each sentence about a slot that is not ready. */
    public static final String NOT_READY = "is not ready for a switchover";

    public SlotReport {
        ready = List.copyOf(ready);
        unready = Collections.unmodifiableSortedMap(new TreeMap<>(unready));
        warnings = List.copyOf(warnings);
    }

    /** Of a primary with these slots. */
    public static SlotReport of(List<String> names) {
        return new SlotReport(names, new TreeMap<>(), List.of(), false);
    }

    /** The warnings, and a message for each slot that is not ready. */
    public List<String> sentences() {
        var sentences = new ArrayList<>(warnings);
        unready.forEach((name, why) -> sentences.add(sentence(name, why)));
        return sentences;
    }

    /** A sentence for each slot of {@code primary} that would be lost if this standby were promoted. */
    public List<String> lacking(SlotReport primary) {
        return primary.ready().stream()
                .filter(name -> !ready.contains(name))
                .map(name -> sentence(name, unready.getOrDefault(name, "it has not been copied yet")))
                .toList();
    }

    private static String sentence(String name, String why) {
        return "replication slot %s %s: %s".formatted(name, NOT_READY, why);
    }
}
