package io.matriarch.agent.postgres;

import io.matriarch.core.recovery.WalPath;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads timelines from names of WAL files, and answers questions about a {@link TimelineHistory}. */
public final class Timelines {

    private Timelines() {}

    /** The eight digits with which the names in pg_wal begin; empty if they are out of range, as in a stray file. */
    public static Optional<Timeline> timelineOfHex(String digits) {
        return Optional.of(Integer.parseUnsignedInt(digits, 16))
                .filter(number -> number > 0)
                .map(Timeline::new);
    }

    /** Whether that position of {@code timeline} is part of the history of the current timeline. */
    public static boolean passes(TimelineHistory history, Timeline timeline, Lsn position) {
        return timeline.equals(history.current())
                || history.ancestors().stream()
                        .anyMatch(ancestor -> ancestor.timeline().equals(timeline)
                                && ancestor.leftAt().isAtLeast(position));
    }

    /** The timeline whose file has that WAL segment: the newest that begins before the segment ends. */
    public static Timeline timelineOfSegment(TimelineHistory history, long segment, long segmentBytes) {
        return history.ancestors().stream()
                .filter(ancestor -> ancestor.leftAt().value() / segmentBytes > segment)
                .map(TimelineHistory.Ancestor::timeline)
                .findFirst()
                .orElse(history.current());
    }

    /** The text of the history file of {@code timeline}; empty for a number that is not in that history. */
    public static String textOf(TimelineHistory history, Timeline timeline) {
        if (!timeline.equals(history.current())
                && history.ancestors().stream()
                        .noneMatch(ancestor -> ancestor.timeline().equals(timeline))) {
            return "";
        }
        return history.ancestors().stream()
                .filter(ancestor -> ancestor.timeline().compareTo(timeline) < 0)
                .map(ancestor ->
                        ancestor.timeline().value() + "\t" + ancestor.leftAt() + "\tno recovery target specified\n")
                .collect(Collectors.joining());
    }

    public static List<SystemArchive.Fork> forks(TimelineHistory history) {
        return IntStream.range(0, history.ancestors().size())
                .mapToObj(i -> new SystemArchive.Fork(
                        i + 1 < history.ancestors().size()
                                ? history.ancestors().get(i + 1).timeline()
                                : history.current(),
                        history.ancestors().get(i).timeline(),
                        history.ancestors().get(i).leftAt()))
                .toList();
    }

    public static TimelineHistory of(WalPath path) {
        var steps = path.steps();
        return new TimelineHistory(
                IntStream.range(1, steps.size())
                        .mapToObj(i -> new TimelineHistory.Ancestor(
                                steps.get(i - 1).timeline(), steps.get(i).begin()))
                        .toList(),
                path.timeline());
    }
}
