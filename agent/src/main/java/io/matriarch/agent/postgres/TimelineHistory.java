package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.backup.SystemArchive;
import io.matriarch.recovery.internal.WalPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Through which timelines a server came to the one it is on.
 *
 * @param ancestors oldest first, each with the position at which it was left
 * @param current the timeline it is on
 * @see <a href="https://www.postgresql.org/docs/15/protocol-replication.html">TIMELINE_HISTORY</a>
 */
public record TimelineHistory(List<Ancestor> ancestors, Timeline current) {

    private static final Pattern FILE_NAME = Pattern.compile("([0-9A-F]{8})\\.history");
    private static final Pattern LINE =
            Pattern.compile("\\s*(\\d+)\\s+([0-9A-Fa-f]+/[0-9A-Fa-f]+)(\\s.*)?", Pattern.DOTALL);

    public TimelineHistory {
        ancestors = List.copyOf(ancestors);
    }

    /** A timeline that was left at a position. */
    public record Ancestor(Timeline timeline, Lsn leftAt) {}

    /** The history of a cluster that was never promoted. */
    public static TimelineHistory first() {
        return new TimelineHistory(List.of(), new Timeline(1));
    }

    /**
     * Reads a history file such as {@code 00000003.history}.
     *
     * @throws IllegalArgumentException when a line is not understood
     */
    public static TimelineHistory parse(Timeline current, String text) {
        var ancestors = new ArrayList<Ancestor>();
        for (var line : text.lines().toList()) {
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            var match = LINE.matcher(line);
            if (!match.matches() || Lsn.parse(match.group(2)).value() < 0) {
                throw new IllegalArgumentException("invalid line in a timeline history file: " + line);
            }
            ancestors.add(new Ancestor(new Timeline(Integer.parseInt(match.group(1))), Lsn.parse(match.group(2))));
        }
        return new TimelineHistory(ancestors, current);
    }

    /** The name of the file that holds the history of {@code timeline}. */
    public static String fileName(Timeline timeline) {
        return "%08X.history".formatted(timeline.value());
    }

    /** The timeline whose history a file of that name holds; empty for any other name. */
    public static Optional<Timeline> timelineOf(String fileName) {
        var name = FILE_NAME.matcher(fileName);
        return name.matches() ? timelineOfHex(name.group(1)) : Optional.empty();
    }

    /** The eight digits with which the names in pg_wal begin; empty if they are out of range, as in a stray file. */
    static Optional<Timeline> timelineOfHex(String digits) {
        return Optional.of(Integer.parseUnsignedInt(digits, 16))
                .filter(number -> number > 0)
                .map(Timeline::new);
    }

    /** Whether the way to the current timeline leads past that position of another, or of itself. */
    boolean passes(Timeline timeline, Lsn position) {
        return timeline.equals(current)
                || ancestors.stream()
                        .anyMatch(ancestor -> ancestor.timeline().equals(timeline)
                                && ancestor.leftAt().isAtLeast(position));
    }

    /** The timeline whose file has that WAL segment: the newest that begins before the segment ends. */
    Timeline timelineOfSegment(long segment, long segmentBytes) {
        return ancestors.stream()
                .filter(ancestor -> ancestor.leftAt().value() / segmentBytes > segment)
                .map(Ancestor::timeline)
                .findFirst()
                .orElse(current);
    }

    /** The text of the history file of {@code timeline}; empty for a number that is not on the way to the current one. */
    String textOf(Timeline timeline) {
        if (!timeline.equals(current)
                && ancestors.stream().noneMatch(ancestor -> ancestor.timeline().equals(timeline))) {
            return "";
        }
        return ancestors.stream()
                .filter(ancestor -> ancestor.timeline().compareTo(timeline) < 0)
                .map(ancestor ->
                        ancestor.timeline().value() + "\t" + ancestor.leftAt() + "\tno recovery target specified\n")
                .collect(Collectors.joining());
    }

    /** Where the current timeline begins: 0/0 for the first. */
    public Lsn begin() {
        return ancestors.isEmpty() ? Lsn.ZERO : ancestors.getLast().leftAt();
    }

    List<SystemArchive.Fork> forks() {
        return IntStream.range(0, ancestors.size())
                .mapToObj(i -> new SystemArchive.Fork(
                        i + 1 < ancestors.size() ? ancestors.get(i + 1).timeline() : current,
                        ancestors.get(i).timeline(),
                        ancestors.get(i).leftAt()))
                .toList();
    }

    static TimelineHistory of(WalPath path) {
        var steps = path.steps();
        return new TimelineHistory(
                IntStream.range(1, steps.size())
                        .mapToObj(i -> new Ancestor(
                                steps.get(i - 1).timeline(), steps.get(i).begin()))
                        .toList(),
                path.timeline());
    }
}
