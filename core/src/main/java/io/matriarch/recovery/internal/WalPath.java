package io.matriarch.recovery.internal;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.backup.SystemArchive;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The WAL that recovery reads on its way to a timeline.
 *
 * @param steps oldest first; each begins no earlier than the one before
 */
public record WalPath(SystemArchive archive, List<Step> steps) {

    /** A timeline, and where it begins. */
    public record Step(Timeline timeline, Lsn begin) {}

    /**
     * How far the WAL of a backup goes without a gap.
     *
     * @param end the number of the first segment that is missing
     * @param archivedAt of the segment before that one
     */
    public record Reach(long end, Instant archivedAt) {}

    public static WalPath to(Timeline timeline, SystemArchive archive) {
        var steps = new ArrayList<Step>();
        var current = timeline;
        for (var fork = forkOf(archive, current); fork.isPresent(); fork = forkOf(archive, current)) {
            // A recovery that ends before its target timeline begins still names that one as its parent.
            if (steps.isEmpty() || steps.getFirst().begin().isAtLeast(fork.get().at())) {
                steps.addFirst(new Step(current, fork.get().at()));
            }
            current = fork.get().parent();
        }
        steps.addFirst(new Step(current, Lsn.ZERO));
        return new WalPath(archive, List.copyOf(steps));
    }

    private static Optional<SystemArchive.Fork> forkOf(SystemArchive archive, Timeline timeline) {
        return archive.forks().stream()
                .filter(fork ->
                        fork.timeline().equals(timeline) && fork.parent().compareTo(timeline) < 0)
                .findFirst();
    }

    public Timeline timeline() {
        return steps.getLast().timeline();
    }

    /** Whether the backup was taken on this path. */
    public boolean passes(SystemArchive.StoredBackup stored) {
        var last = new Lsn(stored.backup().to().value() - 1);
        return newest(step -> last.isAtLeast(step.begin())).equals(stored.timeline());
    }

    /** The timeline whose file of that segment is read. */
    public Timeline timelineOf(long segment) {
        return newest(step -> archive.segmentOf(step.begin()) <= segment);
    }

    private Timeline newest(Predicate<Step> hasBegun) {
        return steps.reversed().stream()
                .filter(hasBegun)
                .findFirst()
                .orElse(steps.getFirst())
                .timeline();
    }

    public String nameOf(long segment) {
        return archive.segmentName(timelineOf(segment), segment);
    }

    public boolean has(long segment) {
        return runOf(segment).isPresent();
    }

    private Optional<SystemArchive.WalRun> runOf(long segment) {
        var timeline = timelineOf(segment);
        return archive.wal().stream()
                .filter(run -> run.timeline().equals(timeline) && run.first() <= segment && segment <= run.last())
                .findFirst();
    }

    public Reach reach(SystemArchive.StoredBackup stored) {
        var reach = new Reach(
                archive.segmentOf(stored.backup().from()), stored.backup().startedAt());
        for (var run = runOf(reach.end()); run.isPresent(); run = runOf(reach.end())) {
            reach = new Reach(
                    Math.min(run.get().last() + 1, nextFork(reach.end())),
                    run.get().lastArchivedAt());
        }
        return reach;
    }

    private long nextFork(long segment) {
        return steps.stream()
                .mapToLong(step -> archive.segmentOf(step.begin()))
                .filter(fork -> fork > segment)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether the repository has any segment of this path from that one on. */
    public boolean continuesAfter(long segment) {
        return archive.wal().stream()
                .anyMatch(run -> run.last() >= segment
                        && timelineOf(Math.max(run.first(), segment)).equals(run.timeline()));
    }

    /** Whether that timeline has archived WAL beyond the point at which this path leaves it. */
    public boolean abandons(Timeline timeline) {
        return archive.wal().stream()
                .anyMatch(run -> run.timeline().equals(timeline)
                        && !timelineOf(run.last()).equals(timeline));
    }
}
