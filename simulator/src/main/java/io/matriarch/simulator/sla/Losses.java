package io.matriarch.simulator.sla;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.TimelineTree;
import io.matriarch.simulator.history.TimelineTree.Branch;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.WalDiscarded;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Counts lost writes: those acknowledged that are not on the timeline of the last server to become writable. That
 * server is known only at the end of a trial. Each loss is dated to the promotion of the first server without it.
 */
public final class Losses {

    private final TimelineTree timelines;
    private final Map<Branch, Acknowledged> acknowledged = new HashMap<>();
    private final List<Promotion> promotions = new ArrayList<>();
    private final List<Truncation> truncations = new ArrayList<>();

    /** The writes acknowledged on one branch: their end positions, times and exemptions. */
    private static final class Acknowledged {
        private long[] ends = new long[256];
        private long[] atNanos = new long[256];
        private long[] sentNanos = new long[256];
        private final Map<Integer, String> exemptions = new HashMap<>();
        private int count;

        private void add(long end, long sent, long at) {
            if (count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count);
                atNanos = Arrays.copyOf(atNanos, 2 * count);
                sentNanos = Arrays.copyOf(sentNanos, 2 * count);
            }
            ends[count] = end;
            sentNanos[count] = sent;
            atNanos[count++] = at;
        }

        private boolean hasOneEndingAt(Lsn end) {
            return Arrays.stream(ends, 0, count).anyMatch(one -> one == end.value());
        }

        /** The most by which acknowledged WAL advanced in any period of that length. */
        private long mostWithin(long periodNanos) {
            var most = 0L;
            var before = ends[0];
            var first = 0;
            for (var i = 0; i < count; i++) {
                for (; atNanos[first] <= atNanos[i] - periodNanos; first++) {
                    before = Math.max(before, ends[first]);
                }
                most = Math.max(most, ends[i] - before);
            }
            return most;
        }
    }

    /** A server became writable. */
    private record Promotion(long atNanos, InstanceId instance, Branch branch) {}

    /** A writable server lost the end of what it had written itself. */
    private record Truncation(Branch branch, Lsn from, long atNanos) {}

    /**
     * Writes that were lost when {@code to} became writable.
     *
     * @param from the server that acknowledged them
     * @param forkedAt how much of that server's WAL the new one has
     * @param lastEnd where the last lost write ended
     * @param lastSentNanos when the last of them was sent
     * @param window the exemption under which all of them were acknowledged, if any
     */
    public record LostWrites(
            long atNanos,
            InstanceId from,
            InstanceId to,
            Lsn forkedAt,
            Lsn lastEnd,
            int writes,
            long lastSentNanos,
            Optional<String> window) {

        /** From the fork to the end of the last lost write. */
        public long bytes() {
            return lastEnd.bytesAheadOf(forkedAt);
        }
    }

    /** @param timelines updated by the caller, after {@link #on} */
    public Losses(TimelineTree timelines) {
        this.timelines = timelines;
    }

    /**
     * A write was acknowledged.
     *
     * @param window the exemption under which it was acknowledged past the write deadline; empty if there is none
     */
    public void acknowledged(long atNanos, WriteAcknowledged write, String window) {
        var branch = timelines.writing(write.by());
        if (branch != null) {
            var writes = acknowledged.computeIfAbsent(branch, _ -> new Acknowledged());
            if (!window.isEmpty()) {
                writes.exemptions.put(writes.count, window);
            }
            writes.add(write.end().value(), write.sentNanos(), atNanos);
        }
    }

    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WalDiscarded discarded && !discarded.quarantined()) {
            var branch = timelines.writing(discarded.instance());
            if (branch != null && branch.timeline().equals(discarded.timeline())) {
                truncations.add(new Truncation(branch, discarded.from(), atNanos));
            }
        }
    }

    /** Called after {@link TimelineTree} has seen the event. */
    public void became(long atNanos, BecameWritable became) {
        var branch = timelines.writing(became.instance());
        if (branch != null) {
            promotions.add(new Promotion(atNanos, became.instance(), branch));
        }
    }

    /** What is lost, by the moment at which it went. */
    public List<LostWrites> count() {
        var gone = new ArrayList<LostWrites>();
        if (promotions.isEmpty()) {
            return gone;
        }
        var last = promotions.getLast().branch();
        for (var branch : timelines.branches()) {
            var writes = acknowledged.get(branch);
            if (writes != null) {
                countOn(branch, writes, last, gone);
            }
        }
        return gone;
    }

    /** The most WAL, in bytes, that was acknowledged within any {@code period} on the timeline whose end is {@code gone}. */
    public long mostAcknowledgedWithin(Duration period, LostWrites gone) {
        var most = 0L;
        for (var branch : timelines.branches()) {
            var writes = acknowledged.get(branch);
            if (writes != null && branch.beganBy().equals(gone.from()) && writes.hasOneEndingAt(gone.lastEnd())) {
                most = Math.max(most, writes.mostWithin(period.toNanos()));
            }
        }
        return most;
    }

    private void countOn(Branch branch, Acknowledged writes, Branch last, List<LostWrites> gone) {
        var kept = last.sharesUpTo(branch);
        for (var i = 0; i < writes.count; i++) {
            var end = new Lsn(writes.ends[i]);
            var torn = truncationOf(branch, end, writes.atNanos[i]);
            var window = Optional.ofNullable(writes.exemptions.get(i));
            if (!kept.isAtLeast(end)) {
                var turn = promotionWithout(writes.atNanos[i], branch, end);
                add(
                        gone,
                        turn,
                        branch,
                        branch.forkedAt().max(turn.branch().sharesUpTo(branch)),
                        end,
                        writes.sentNanos[i],
                        window);
            } else if (torn != null) {
                add(gone, promotionAfter(torn.atNanos()), branch, torn.from(), end, writes.sentNanos[i], window);
            }
        }
    }

    private @Nullable Truncation truncationOf(Branch branch, Lsn end, long atNanos) {
        for (var tear : truncations) {
            if (tear.branch() == branch
                    && tear.atNanos() >= atNanos
                    && !tear.from().isAtLeast(end)
                    && promotionAfter(tear.atNanos()).branch() == branch) {
                return tear;
            }
        }
        return null;
    }

    private Promotion promotionAfter(long atNanos) {
        for (var turn : promotions) {
            if (turn.atNanos() >= atNanos) {
                return turn;
            }
        }
        return promotions.getLast();
    }

    /**
     * The first server after the write's own that became writable without it. A write that an old primary acknowledged
     * later is dated to that too.
     */
    private Promotion promotionWithout(long atNanos, Branch branch, Lsn end) {
        Promotion without = null;
        for (var turn : promotions) {
            if (turn.branch() == branch && turn.atNanos() <= atNanos) {
                without = null;
            } else if (without == null && !turn.branch().sharesUpTo(branch).isAtLeast(end)) {
                without = turn;
            }
        }
        return without == null ? promotions.getLast() : without;
    }

    private static void add(
            List<LostWrites> gone,
            Promotion turn,
            Branch branch,
            Lsn forkedAt,
            Lsn end,
            long sent,
            Optional<String> window) {
        for (var i = 0; i < gone.size(); i++) {
            var same = gone.get(i);
            if (same.atNanos() == turn.atNanos()
                    && same.from().equals(branch.beganBy())
                    && same.window().equals(window)) {
                gone.set(
                        i,
                        new LostWrites(
                                same.atNanos(),
                                same.from(),
                                same.to(),
                                same.forkedAt(),
                                same.lastEnd().max(end),
                                same.writes() + 1,
                                Math.max(same.lastSentNanos(), sent),
                                window));
                return;
            }
        }
        gone.add(new LostWrites(turn.atNanos(), branch.beganBy(), turn.instance(), forkedAt, end, 1, sent, window));
    }
}
