package io.matriarch.agent.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The time zone in which pgBackRest labels a backup. It uses local time, and refuses a label that is not the latest. So labels are in UTC,
 * or just far enough ahead to follow one from a host further east or from a clock that was fast.
 */
record LabelZone(Instant now) {

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("yyyyMMdd", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter LABEL =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern TIME = Pattern.compile("(\\d{8}-\\d{6})[FDI]");

    /** A regular expression for the labels that a zone can overtake. */
    String laterLabels() {
        return "(%s|%s)-[0-9]{6}[FDI]$".formatted(DAY.format(now), DAY.format(now.plus(Duration.ofDays(1))));
    }

    /** The value of TZ, whose offsets count westwards. */
    String after(String labels) {
        var ahead = TIME.matcher(labels)
                .results()
                .map(found -> Duration.between(now, LABEL.parse(found.group(1), Instant::from)))
                .filter(Duration::isPositive)
                .max(Comparator.naturalOrder())
                .map(lead -> lead.plusSeconds(2))
                .orElse(Duration.ZERO);
        return String.format(
                Locale.ROOT, "UTC-%d:%02d:%02d", ahead.toHours(), ahead.toMinutesPart(), ahead.toSecondsPart());
    }
}
