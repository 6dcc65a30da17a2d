package io.matriarch.simulator.live;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.live.LiveTrace.TimedEvent;
import io.matriarch.simulator.sla.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Compares the answers that clients received with the database after a trial. An acknowledged write has to be there,
 * except for up to {@code pg_rpo} bytes after a failover and any amount after a forced one. A refused write must not be
 * there. One whose connection broke may be either.
 */
final class WriteDurabilityCheck {

    private final long rpoBytes;
    private final Consumer<Violation> sink;
    private final List<Loss> losses = new ArrayList<>();

    WriteDurabilityCheck(long rpoBytes, Consumer<Violation> sink) {
        this.rpoBytes = rpoBytes;
        this.sink = sink;
    }

    /**
     * Judges one trial.
     *
     * @param found the trial's writes that are in the database
     * @param history the timeline history of the final primary
     */
    void judge(List<TimedEvent> seen, Set<Long> found, TimelineHistory history) {
        var lost = new ArrayList<WriteAcknowledged>();
        var rejectedButPresent = new ArrayList<Long>();
        var lastAt = 0L;
        for (var one : seen) {
            if (one.traceEvent() instanceof WriteAcknowledged write && !found.contains(write.write())) {
                lost.add(write);
                lastAt = one.atNanos();
            } else if (one.traceEvent() instanceof TraceEvent.WriteFailed(var write, var _, var _)
                    && found.contains(write)) {
                rejectedButPresent.add(write);
            }
        }
        if (!rejectedButPresent.isEmpty()) {
            violated(lastAt, "rejected writes are present in the database: %s".formatted(rejectedButPresent));
        }
        if (!lost.isEmpty()) {
            judgeLost(lastAt, lost, seen, history);
        }
    }

    private void judgeLost(long atNanos, List<WriteAcknowledged> lost, List<TimedEvent> seen, TimelineHistory history) {
        var bytes = lost.stream()
                .map(WriteAcknowledged::timeline)
                .distinct()
                .mapToLong(timeline -> bytesOn(timeline, lost, history))
                .sum();
        var failovers = seen.stream()
                .flatMap(one -> one.traceEvent() instanceof TraceEvent.EventPersisted persisted
                                && persisted.event() instanceof FailoverStarted started
                        ? Optional.of(started).stream()
                        : Optional.<FailoverStarted>empty().stream())
                .toList();
        var forced = failovers.stream()
                .flatMap(started -> started.evidence().stream())
                .anyMatch(evidence -> evidence instanceof Evidence.OrderedByOperator order && order.forced());
        var may = failovers.isEmpty() ? 0 : rpoBytes;
        if (!forced && (bytes > may || may == 0)) {
            violated(
                    atNanos,
                    "%d acknowledged writes (%d bytes) were lost, starting with write %d on %s, timeline %s; the limit is %d bytes"
                            .formatted(
                                    lost.size(),
                                    bytes,
                                    lost.getFirst().write(),
                                    lost.getFirst().by(),
                                    lost.getFirst().timeline(),
                                    may));
        }
        losses.add(new Loss(
                cause(seen, atNanos),
                atNanos,
                bytes,
                lost.size(),
                forced ? Optional.of(Exemption.FORCED_FAILOVER.reason()) : Optional.empty()));
    }

    /**
     * The bytes from the timeline's switch point, or else from its first lost write, to the end of its last lost write.
     */
    private static long bytesOn(Timeline timeline, List<WriteAcknowledged> lost, TimelineHistory history) {
        var ends = lost.stream()
                .filter(write -> write.timeline().equals(timeline))
                .map(WriteAcknowledged::end)
                .sorted(Comparator.comparingLong(Lsn::value))
                .toList();
        var from = history.ancestors().stream()
                .filter(ancestor -> ancestor.timeline().equals(timeline))
                .map(TimelineHistory.Ancestor::leftAt)
                .findFirst()
                .orElse(ends.getFirst());
        return Math.max(0, ends.getLast().bytesAheadOf(from));
    }

    private static String cause(List<TimedEvent> seen, long atNanos) {
        var cause = "none";
        for (var one : seen) {
            if (one.atNanos() <= atNanos && one.traceEvent() instanceof TraceEvent.FaultBegan(var fault, var _)) {
                cause = fault.fault().word();
            }
        }
        return cause;
    }

    private void violated(long atNanos, String what) {
        sink.accept(new Violation(Invariant.LOSS_WITHIN_RPO, atNanos, what));
    }

    List<Loss> losses() {
        return losses;
    }
}
