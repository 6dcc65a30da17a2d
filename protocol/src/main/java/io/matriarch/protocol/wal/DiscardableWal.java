package io.matriarch.protocol.wal;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The WAL of one system identifier that decisions have given up. A member may discard the part of it that its primary
 * lacks, and no other commit.
 *
 * @param ranges oldest decision first
 */
public record DiscardableWal(SystemIdentifier system, List<Range> ranges) {

    /** As {@link Range#last}: every timeline before the one that the promotion of a standby cluster will take. */
    public static final int OPEN = Integer.MAX_VALUE;

    /** A member that has missed more decisions than this keeps its data. */
    private static final int MOST_RANGES = 32;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,10})-(\\d{1,10})@(.+)");

    public DiscardableWal {
        ranges = List.copyOf(ranges.subList(Math.max(0, ranges.size() - MOST_RANGES), ranges.size()));
    }

    /** The timelines numbered {@code first} to {@code last}, from a position on; wholly where that is 0/0. */
    public record Range(int first, int last, Lsn from) {

        boolean contains(Timeline timeline) {
            return first <= timeline.value() && timeline.value() <= last;
        }

        boolean includes(Range other) {
            return (last == OPEN) == (other.last == OPEN)
                    && first <= other.first
                    && other.last <= last
                    && other.from.isAtLeast(from);
        }
    }

    public static DiscardableWal nothing(SystemIdentifier system) {
        return new DiscardableWal(system, List.of());
    }

    public static DiscardableWal everything(SystemIdentifier system) {
        return nothing(system).withTimelines(1, OPEN);
    }

    /** The earliest position from which {@code timeline} is given up. */
    public Optional<Lsn> from(Timeline timeline) {
        return ranges.stream()
                .filter(range -> range.contains(timeline))
                .map(Range::from)
                .reduce(Lsn::min);
    }

    /** Gives up the end of a timeline, in place of whatever was given up of it before. */
    public DiscardableWal withTail(Timeline timeline, Lsn from) {
        return without(timeline).with(new Range(timeline.value(), timeline.value(), from));
    }

    /** Gives up whole timelines. */
    public DiscardableWal withTimelines(int first, int last) {
        return first > last ? this : with(new Range(first, last, Lsn.ZERO));
    }

    /** Gives up those timelines, and the rest of each whose end is given up already. */
    public DiscardableWal withHistoryUpTo(int first, int last) {
        return ranges.stream()
                .reduce(
                        nothing(system),
                        (all, range) -> all.withTimelines(range.first(), range.last()),
                        (_, all) -> all)
                .withTimelines(first, last);
    }

    /** What either has given up. */
    public DiscardableWal and(DiscardableWal other) {
        return other.system.equals(system)
                ? other.ranges.stream().reduce(this, DiscardableWal::with, (_, last) -> last)
                : this;
    }

    private DiscardableWal with(Range added) {
        return ranges.stream().anyMatch(range -> range.includes(added))
                ? this
                : new DiscardableWal(
                        system,
                        Stream.concat(ranges.stream().filter(range -> !added.includes(range)), Stream.of(added))
                                .toList());
    }

    /** The primary writes {@code timeline}, so nothing of it is given up, and an open range ends before it. */
    public DiscardableWal writing(Timeline timeline) {
        return without(timeline).withoutOpenRanges();
    }

    public DiscardableWal withoutOpenRanges() {
        return new DiscardableWal(
                system, ranges.stream().filter(range -> range.last() != OPEN).toList());
    }

    private DiscardableWal without(Timeline timeline) {
        return new DiscardableWal(
                system,
                ranges.stream().flatMap(range -> around(range, timeline)).toList());
    }

    private static Stream<Range> around(Range range, Timeline timeline) {
        return range.contains(timeline)
                ? Stream.of(
                                new Range(range.first(), timeline.value() - 1, range.from()),
                                new Range(timeline.value() + 1, range.last(), range.from()))
                        .filter(part -> 0 < part.first() && part.first() <= part.last())
                : Stream.of(range);
    }

    /** Such as {@code 7301 1-1@0/3000148 2-2@0/0}. */
    public String text() {
        return Stream.concat(
                        Stream.of(system.toString()),
                        ranges.stream().map(range -> range.first() + "-" + range.last() + "@" + range.from()))
                .collect(Collectors.joining(" "));
    }

    /** Empty for a text that {@link #text} has not written. */
    public static Optional<DiscardableWal> parse(String text) {
        var words = List.of(text.split(" ", -1));
        var ranges = new ArrayList<Range>();
        try {
            for (var word : words.subList(1, words.size())) {
                var range = RANGE.matcher(word);
                if (!range.matches()) {
                    return Optional.empty();
                }
                ranges.add(new Range(
                        Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)), Lsn.parse(range.group(3))));
            }
            return Optional.of(new DiscardableWal(new SystemIdentifier(words.getFirst()), ranges));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
