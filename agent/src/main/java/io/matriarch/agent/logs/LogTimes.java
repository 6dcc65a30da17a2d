package io.matriarch.agent.logs;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the timestamps with which most programs begin their log lines. */
final class LogTimes {

    /** Also as the first field of PostgreSQL's jsonlog, and of an exporter's logfmt. */
    private static final Pattern STAMP = Pattern.compile("(?:\\{\"timestamp\":\"|ts=|time=)?"
            + "(\\d{4})[-/](\\d\\d)[-/](\\d\\d)[ T](\\d\\d):(\\d\\d):(\\d\\d)(?:[.,](\\d{1,9}))?"
            + "(?: ?(Z\\b|[+-]\\d\\d(?::?\\d\\d)?|(?!INFO|WARN|ERROR|DEBUG|FATAL)[A-Z]{3,5}\\b))?");

    private static final NavigableSet<String> REGIONS = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    static {
        REGIONS.addAll(ZoneId.getAvailableZoneIds());
    }

    /** A timestamp, and its place in a line. */
    record Stamp(Instant time, int start, int end) {}

    private LogTimes() {}

    /**
     * The time of each line. A line without a timestamp gets that of the line before it, or at the beginning that of
     * the next. Lines of the same millisecond are a nanosecond apart, because Loki drops equal lines with equal times.
     *
     * @param otherwise used if no line has a timestamp
     * @param zone of timestamps that name none
     */
    static List<Instant> of(List<String> lines, Instant otherwise, ZoneId zone) {
        var stamps =
                lines.stream().map(line -> leading(line, zone).map(Stamp::time)).toList();
        var last = stamps.stream()
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(otherwise)
                .minusNanos(1);
        var times = new ArrayList<Instant>();
        for (var stamp : stamps) {
            var before = last;
            last = stamp.filter(time -> !isSameMillisecond(time, before)).orElse(before.plusNanos(1));
            times.add(last);
        }
        return times;
    }

    private static boolean isSameMillisecond(Instant one, Instant other) {
        return one.truncatedTo(ChronoUnit.MILLIS).equals(other.truncatedTo(ChronoUnit.MILLIS));
    }

    /** The timestamp with which the line begins. */
    static Optional<Stamp> leading(String line, ZoneId zone) {
        var stamp = STAMP.matcher(line);
        return stamp.lookingAt() ? read(stamp, zone) : Optional.empty();
    }

    /** The first timestamp anywhere in the text, after {@code skipped} others. */
    static Optional<Stamp> within(String text, int skipped, ZoneId zone) {
        return STAMP.matcher(text).results().skip(skipped).findFirst().flatMap(stamp -> read(stamp, zone));
    }

    /** The zone with that name in the tz database, in any case, as {@code log_timezone} takes it. */
    static Optional<ZoneId> region(String name) {
        return Optional.ofNullable(REGIONS.ceiling(name))
                .filter(name::equalsIgnoreCase)
                .map(ZoneId::of);
    }

    private static Optional<Stamp> read(MatchResult stamp, ZoneId zone) {
        IntUnaryOperator field = group -> Integer.parseInt(stamp.group(group));
        var fraction = Objects.requireNonNullElse(stamp.group(7), "");
        try {
            var local = LocalDateTime.of(
                    field.applyAsInt(1),
                    field.applyAsInt(2),
                    field.applyAsInt(3),
                    field.applyAsInt(4),
                    field.applyAsInt(5),
                    field.applyAsInt(6),
                    Integer.parseInt(fraction + "0".repeat(9 - fraction.length())));
            var time = instant(local, Objects.requireNonNullElse(stamp.group(8), ""), zone);
            return Optional.of(new Stamp(time, stamp.start(), stamp.end()));
        } catch (DateTimeException notATime) {
            return Optional.empty();
        }
    }

    /**
     * Most abbreviations are no zone ids, so a program that writes one is taken to be in the zone {@code otherwise}. The
     * abbreviation still decides in the hour that is repeated when daylight saving time ends.
     */
    private static Instant instant(LocalDateTime local, String name, ZoneId otherwise) {
        if (name.equals("UTC") || name.equals("Z")) {
            return local.toInstant(ZoneOffset.UTC);
        }
        if (name.startsWith("+") || name.startsWith("-")) {
            return local.toInstant(ZoneOffset.of(name));
        }
        var earlier = local.atZone(region(name).orElse(otherwise));
        var later = earlier.withLaterOffsetAtOverlap();
        var isLater = !later.equals(earlier)
                && DateTimeFormatter.ofPattern("zzz", Locale.ENGLISH)
                        .format(later)
                        .equals(name);
        return (isLater ? later : earlier).toInstant();
    }
}
