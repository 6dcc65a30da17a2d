package io.matriarch.agent.logs;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the timestamps with which most programs begin their log lines. */
final class LogTimes {

    private static final Pattern STAMP = Pattern.compile(
            "^(?:\\{\"timestamp\":\")?(\\d{4}-\\d\\d-\\d\\d)[ T](\\d\\d:\\d\\d:\\d\\d)[.,](\\d{3}) ?(Z|[+-]\\d\\d(?::?\\d\\d)?|[A-Z]{3,4}\\b)?");

    private LogTimes() {}

    /**
     * The time of each line. A line without a timestamp gets that of the line before it, or at the beginning that of
     * the next. Lines of the same millisecond are a nanosecond apart, because Loki drops equal lines with equal times.
     *
     * @param otherwise used if no line has a timestamp
     * @param zone of timestamps that name none
     */
    static List<Instant> of(List<String> lines, Instant otherwise, ZoneId zone) {
        var stamps = lines.stream().map(line -> stamp(line, zone)).toList();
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

    private static Optional<Instant> stamp(String line, ZoneId zone) {
        var stamp = STAMP.matcher(line);
        if (!stamp.find()) {
            return Optional.empty();
        }
        try {
            var local = LocalDateTime.parse("%sT%s.%s".formatted(stamp.group(1), stamp.group(2), stamp.group(3)));
            var named = Optional.ofNullable(stamp.group(4)).map(name -> zone(name, zone));
            return Optional.of(local.atZone(named.orElse(zone)).toInstant());
        } catch (DateTimeException notATime) {
            return Optional.empty();
        }
    }

    /**
     * Abbreviations of daylight saving times are no zone ids; a server that writes them is taken to be in the host's
     * zone.
     */
    private static ZoneId zone(String name, ZoneId otherwise) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException abbreviation) {
            return otherwise;
        }
    }
}
