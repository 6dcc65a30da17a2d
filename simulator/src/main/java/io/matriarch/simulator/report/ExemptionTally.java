package io.matriarch.simulator.report;

import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.trial.TrialResult;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the exemptions that trials needed: those of the checkers, and those under which acknowledged writes were lost. */
final class ExemptionTally {

    private final TreeMap<Key, Count> counts =
            new TreeMap<>(Comparator.comparingInt(Key::invariant).thenComparing(Key::reason));
    private final Map<Exemption.Kind, Long> trials = new EnumMap<>(Exemption.Kind.class);

    private record Key(int invariant, String reason) {
        Exemption.Kind kind() {
            return Exemption.kindOf(reason);
        }
    }

    private static final class Count {
        private long times;
        private long trials;
        private long mostLostBytes;
    }

    void add(TrialResult result) {
        var needed = new HashSet<Key>();
        result.coverage().forEach((branch, times) -> {
            if (branch.startsWith(TrialResult.EXEMPTED)) {
                var exemption = Report.ExemptedInvariant.of(branch.substring(TrialResult.EXEMPTED.length()), times, 1);
                var key = new Key(exemption.invariant(), exemption.reason());
                count(key).times += times;
                needed.add(key);
            }
        });
        for (var loss : result.losses()) {
            loss.excluded().ifPresent(reason -> {
                var key = new Key(Invariant.LOSS_WITHIN_RPO.number(), reason);
                var count = count(key);
                count.times++;
                count.mostLostBytes = Math.max(count.mostLostBytes, loss.bytes());
                needed.add(key);
            });
        }
        needed.forEach(key -> count(key).trials++);
        needed.stream().map(Key::kind).distinct().forEach(kind -> trials.merge(kind, 1L, Long::sum));
    }

    private Count count(Key key) {
        return counts.computeIfAbsent(key, _ -> new Count());
    }

    /** Trials that needed at least one of that kind. */
    long trials(Exemption.Kind kind) {
        return trials.getOrDefault(kind, 0L);
    }

    Report.Exemptions rows() {
        return new Report.Exemptions(rows(Exemption.Kind.KNOWN_BUG), rows(Exemption.Kind.DESIGN_LIMIT));
    }

    private List<Report.ExemptionRow> rows(Exemption.Kind kind) {
        return counts.entrySet().stream()
                .filter(entry -> entry.getKey().kind() == kind)
                .map(entry -> new Report.ExemptionRow(
                        entry.getKey().invariant(),
                        entry.getKey().reason(),
                        entry.getValue().times,
                        entry.getValue().trials,
                        entry.getValue().mostLostBytes))
                .toList();
    }
}
