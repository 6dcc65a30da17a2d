package io.matriarch.core.recovery;

import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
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
        var forks = new TreeMap<Timeline, SystemArchive.Fork>();
        archive.forks().stream()
                .filter(fork -> fork.parent().compareTo(fork.timeline()) < 0)
                .forEach(fork -> forks.putIfAbsent(fork.timeline(), fork));
        var steps = new ArrayList<Step>();
        var current = timeline;
        for (var fork = forks.get(current); fork != null; fork = forks.get(current)) {
            // A recovery that ends before its target timeline begins still names that one as its parent.
            if (steps.isEmpty() || steps.getFirst().begin().isAtLeast(fork.at())) {
                steps.addFirst(new Step(current, fork.at()));
            }
            current = fork.parent();
        }
        steps.addFirst(new Step(current, Lsn.ZERO));
        return new WalPath(archive, List.copyOf(steps));
    }

    public Timeline timeline() {
        return steps.getLast().timeline();
    }

    /** Whether the backup was taken on this path. */
    public boolean passes(SystemArchive.StoredBackup stored) {
        if (stored.unusable().isPresent()) {
            return false;
        }
        var last = new Lsn(stored.backup().to().value() - 1);
        return newest(step -> last.isAtLeast(step.begin())).equals(stored.timeline());
    }

    /** The timeline whose file of that segment is read. */
    public Timeline timelineOf(long segment) {
        return newest(step -> archive.segmentOf(step.begin()) <= segment);
    }

    private Timeline newest(Predicate<Step> hasBegun) {
        return steps.get(Math.max(0, leading(steps, hasBegun) - 1)).timeline();
    }

    /** How many elements have a property that only the first ones have. */
    private static <T> int leading(List<T> sorted, Predicate<T> property) {
        var low = 0;
        for (var high = sorted.size(); low < high; ) {
            var middle = (low + high) >>> 1;
            if (property.test(sorted.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public String nameOf(long segment) {
        return archive.segmentName(timelineOf(segment), segment);
    }

    public boolean has(long segment) {
        return runOf(segment).isPresent();
    }

    private Optional<SystemArchive.WalRun> runOf(long segment) {
        var timeline = timelineOf(segment);
        var begun = leading(
                archive.wal(),
                run -> run.timeline().equals(timeline)
                        ? run.first() <= segment
                        : run.timeline().compareTo(timeline) < 0);
        return begun == 0
                ? Optional.empty()
                : Optional.of(archive.wal().get(begun - 1))
                        .filter(run -> run.timeline().equals(timeline) && segment <= run.last());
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
        var begun = leading(steps, step -> archive.segmentOf(step.begin()) <= segment);
        return begun == steps.size()
                ? Long.MAX_VALUE
                : archive.segmentOf(steps.get(begun).begin());
    }

    /** Whether the repository has any segment of this path from that one on. */
    public boolean continuesAfter(long segment) {
        return archive.wal().stream()
                .anyMatch(run -> run.last() >= segment
                        && timelineOf(Math.max(run.first(), segment)).equals(run.timeline()));
    }

    /** Whether this path forks in that segment, and the archive has it only of the timeline that is left. */
    boolean hasOnlyParentsCopy(long segment) {
        var parent = timelineOf(segment - 1);
        return !has(segment)
                && archive.wal().stream()
                        .anyMatch(run ->
                                run.timeline().equals(parent) && run.first() <= segment && segment <= run.last());
    }

    /** A timeline after {@code first} that has WAL from before its fork. A history file has no checksum. */
    Optional<Timeline> contradicted(Timeline first) {
        return steps.stream()
                .filter(step -> step.timeline().compareTo(first) > 0)
                .filter(step -> {
                    var index = leading(archive.wal(), run -> run.timeline().compareTo(step.timeline()) < 0);
                    return index < archive.wal().size()
                            && archive.wal().get(index).timeline().equals(step.timeline())
                            && archive.wal().get(index).first() < archive.segmentOf(step.begin());
                })
                .map(Step::timeline)
                .findFirst();
    }

    /** Whether that timeline has archived WAL beyond the point at which this path leaves it. */
    public boolean abandons(Timeline timeline) {
        return archive.wal().stream()
                .anyMatch(run -> run.timeline().equals(timeline)
                        && !timelineOf(run.last()).equals(timeline));
    }
}
