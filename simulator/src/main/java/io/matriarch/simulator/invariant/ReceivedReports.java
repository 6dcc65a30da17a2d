package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.JournalRead;
import io.matriarch.simulator.history.TraceEvent.OrchestratorEnded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The agent reports that each orchestrator has received since it started. */
public final class ReceivedReports {

    private final SortedMap<String, SortedMap<InstanceId, RecentReports>> heard = new TreeMap<>();

    /** Orchestrators that have exited; their decisions may still reach the journal. */
    private final Set<String> dead = new HashSet<>();

    private long heardSoFar;

    /**
     * A report with its time and order of arrival. Of several that arrive at once, the first may be decided on before
     * the next.
     */
    public record Received(AgentReport report, long atNanos, long order) {}

    /** A point in the sequence of reports; all up to it are known. */
    public record Moment(long atNanos, long order) {}

    /** The last reports of one instance; older ones fall out. */
    private static final class RecentReports {
        private static final int MOST = 64;
        private final Received[] reports = new Received[MOST];
        private int count;
        private Lsn lastEnd = Lsn.ZERO;

        private void hear(Received word) {
            reports[count++ % MOST] = word;
            lastEnd = word.report().postgres().position().orElse(lastEnd);
        }

        /** From the last to the first. */
        private List<Received> backwards() {
            var known = new ArrayList<Received>();
            for (var i = count - 1; i >= Math.max(0, count - MOST); i--) {
                known.add(reports[i % MOST]);
            }
            return known;
        }
    }

    void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof Heard(var orchestrator, var report)) {
            heard.computeIfAbsent(orchestrator, _ -> new TreeMap<>())
                    .computeIfAbsent(report.instance(), _ -> new RecentReports())
                    .hear(new Received(report, atNanos, ++heardSoFar));
        } else if (traceEvent instanceof JournalRead(var orchestrator)) {
            heard.put(orchestrator, new TreeMap<>());
            dead.remove(orchestrator);
        } else if (traceEvent instanceof OrchestratorEnded(var orchestrator, var _)) {
            dead.add(orchestrator);
        }
    }

    /** The orchestrator that {@code writer} names, or else all running ones. */
    public List<String> orchestratorsOf(String writer) {
        for (var orchestrator : heard.keySet()) {
            if (writer.contains(orchestrator)) {
                return List.of(orchestrator);
            }
        }
        return heard.keySet().stream()
                .filter(orchestrator -> !dead.contains(orchestrator))
                .toList();
    }

    /** Whether a report that was the last one of {@code instance} at some time in that interval matches. */
    public boolean hasReported(
            String orchestrator, InstanceId instance, Predicate<AgentReport> what, long fromNanos, long untilNanos) {
        for (var word : reports(orchestrator, instance)) {
            if (word.atNanos() <= untilNanos) {
                if (what.test(word.report())) {
                    return true;
                }
                if (word.atNanos() <= fromNanos) {
                    return false;
                }
            }
        }
        return false;
    }

    /** The arrival times of the matching reports that are still kept. */
    public List<Long> reportTimes(String orchestrator, InstanceId instance, Predicate<AgentReport> what) {
        return reports(orchestrator, instance).stream()
                .filter(word -> what.test(word.report()))
                .map(Received::atNanos)
                .toList();
    }

    /** The last report of {@code instance} by {@code atNanos}, if it is still kept. */
    public Optional<Received> lastReport(String orchestrator, InstanceId instance, long atNanos) {
        return reports(orchestrator, instance).stream()
                .filter(word -> word.atNanos() <= atNanos)
                .findFirst();
    }

    private List<Received> reports(String orchestrator, InstanceId instance) {
        var ear = heard.getOrDefault(orchestrator, new TreeMap<>()).get(instance);
        return ear == null ? List.of() : ear.backwards();
    }

    /**
     * The last WAL position that {@code instance} reported, however long ago. A report without a position does not
     * reset it.
     */
    public Lsn lastEnd(String orchestrator, InstanceId instance) {
        var ear = heard.getOrDefault(orchestrator, new TreeMap<>()).get(instance);
        return ear == null ? Lsn.ZERO : ear.lastEnd;
    }

    /** The same at {@code moment}, as far back as is remembered. */
    public Lsn lastEnd(String orchestrator, InstanceId instance, Moment moment) {
        return reports(orchestrator, instance).stream()
                .filter(word -> word.order() <= moment.order())
                .flatMap(word -> word.report().postgres().position().stream())
                .findFirst()
                .orElse(Lsn.ZERO);
    }

    /** What {@code orchestrator} had last heard of each instance at {@code atNanos}. */
    public SortedMap<InstanceId, Received> known(String orchestrator, long atNanos) {
        return known(orchestrator, word -> word.atNanos() <= atNanos);
    }

    /** What {@code orchestrator} had last heard of each instance at {@code moment}. */
    public SortedMap<InstanceId, Received> known(String orchestrator, Moment moment) {
        return known(orchestrator, word -> word.order() <= moment.order());
    }

    private SortedMap<InstanceId, Received> known(String orchestrator, Predicate<Received> counts) {
        var known = new TreeMap<InstanceId, Received>();
        heard.getOrDefault(orchestrator, new TreeMap<>())
                .forEach((id, ear) ->
                        ear.backwards().stream().filter(counts).findFirst().ifPresent(word -> known.put(id, word)));
        return known;
    }

    /** Each state of knowledge that {@code orchestrator} had between {@code fromNanos} and {@code untilNanos}. */
    public List<Moment> moments(String orchestrator, long fromNanos, long untilNanos) {
        var before = 0L;
        var moments = new ArrayList<Moment>();
        for (var ear : heard.getOrDefault(orchestrator, new TreeMap<>()).values()) {
            for (var word : ear.backwards()) {
                if (word.atNanos() <= fromNanos) {
                    before = Math.max(before, word.order());
                } else if (word.atNanos() <= untilNanos) {
                    moments.add(new Moment(word.atNanos(), word.order()));
                }
            }
        }
        moments.add(new Moment(fromNanos, before));
        moments.sort(Comparator.comparingLong(Moment::order));
        moments.add(new Moment(untilNanos, moments.getLast().order()));
        return moments;
    }
}
