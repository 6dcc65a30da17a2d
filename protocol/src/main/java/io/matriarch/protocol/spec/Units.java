package io.matriarch.protocol.spec;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Sizes and durations as postgresql.conf writes them, in any case. Size units are multiples of 1024. */
public final class Units {

    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})\\s*(?:([kmgt])(?:i?b)?|b|bytes?)?");
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})\\s*(ms|s|sec|m|min|h|d)");

    private Units() {}

    /** {@code 1048576}, {@code 512kB}, {@code 1 MiB}; empty for anything else, and for more than a long holds. */
    public static Optional<Long> bytes(String text) {
        var size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return Optional.empty();
        }
        var number = Long.parseLong(size.group(1));
        var shift = size.group(2) == null ? 0 : 10 * (1 + "kmgt".indexOf(size.group(2)));
        return Optional.of(number << shift).filter(_ -> number <= Long.MAX_VALUE >> shift);
    }

    /** {@code 30s}, {@code 2min}, {@code 7d}; empty for anything else, also for a number without a unit. */
    public static Optional<Duration> duration(String text) {
        var time = TIME.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!time.matches()) {
            return Optional.empty();
        }
        var number = Long.parseLong(time.group(1));
        return Optional.of(
                switch (time.group(2)) {
                    case "ms" -> Duration.ofMillis(number);
                    case "s", "sec" -> Duration.ofSeconds(number);
                    case "m", "min" -> Duration.ofMinutes(number);
                    case "h" -> Duration.ofHours(number);
                    default -> Duration.ofDays(number);
                });
    }
}
