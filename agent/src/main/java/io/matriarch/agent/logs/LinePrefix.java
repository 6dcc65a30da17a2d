package io.matriarch.agent.logs;

import io.matriarch.agent.logs.LogTimes.Stamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the beginning of a line that PostgreSQL has written to stderr, under any {@code log_line_prefix}. */
final class LinePrefix {

    private static final Pattern ESCAPE = Pattern.compile("%-?\\d*(.)");
    private static final Pattern EPOCH = Pattern.compile("(\\d{10})\\.(\\d{3})");
    private static final String AFTER_SEVERITY = ":  ";
    private static final List<String> SUPPLEMENTS =
            List.of("DETAIL", "HINT", "QUERY", "CONTEXT", "LOCATION", "STATEMENT", "BACKTRACE");

    /** The letters of the prefix's escapes that write a time. */
    private final String times;

    private final ZoneId zone;

    LinePrefix(String prefix, ZoneId zone) {
        this.times = String.join(
                "",
                ESCAPE.matcher(prefix)
                        .results()
                        .map(escape -> escape.group(1))
                        .filter("mtns"::contains)
                        .toList());
        this.zone = zone;
    }

    /** Lines of other programs, and those from before a change of the prefix, may begin with a timestamp too. */
    Optional<Stamp> stamp(String line) {
        var prefix = line.substring(0, Math.max(0, line.indexOf(AFTER_SEVERITY)));
        var dates = times.replace("n", "");
        // %s is the start of the session.
        var skipped = dates.replace('t', 'm').indexOf('m');
        if (skipped > 0) {
            return LogTimes.within(prefix, skipped, zone).or(() -> LogTimes.leading(line, zone));
        }
        if (skipped == 0) {
            return LogTimes.leading(line, zone).or(() -> LogTimes.within(prefix, 0, zone));
        }
        return epoch(prefix).or(() -> LogTimes.leading(line, zone).filter(_ -> dates.isEmpty()));
    }

    private Optional<Stamp> epoch(String prefix) {
        var epoch = EPOCH.matcher(prefix);
        if (!times.contains("n") || !epoch.find()) {
            return Optional.empty();
        }
        var time = Instant.ofEpochMilli(Long.parseLong(epoch.group(1) + epoch.group(2)));
        return Optional.of(new Stamp(time, epoch.start(), epoch.end()));
    }

    /** Whether the line adds to the message before it, as DETAIL does. */
    static boolean isSupplement(String line) {
        var end = line.indexOf(AFTER_SEVERITY);
        for (var label : SUPPLEMENTS) {
            if (line.startsWith(label, end - label.length())) {
                return true;
            }
        }
        return false;
    }
}
