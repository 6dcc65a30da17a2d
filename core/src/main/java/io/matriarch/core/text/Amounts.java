package io.matriarch.core.text;

import io.matriarch.protocol.evidence.PossibleLoss;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Numbers with their units, as people read them. */
public final class Amounts {

    private Amounts() {}

    /** A duration in seconds, to the millisecond below ten of them. */
    public static String seconds(Duration duration) {
        var value = duration.toNanos() / 1e9;
        return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.3f s" : "%.1f s", value);
    }

    /** A duration in its two largest units, such as {@code 3 h 20 min}; as {@link #seconds} below two minutes. */
    public static String duration(Duration duration) {
        if (duration.toDays() > 1) {
            return "%d d %d h".formatted(duration.toDays(), duration.toHoursPart());
        }
        if (duration.toHours() > 1) {
            return "%d h %d min".formatted(duration.toHours(), duration.toMinutesPart());
        }
        return duration.toMinutes() > 1
                ? "%d min %d s".formatted(duration.toMinutes(), duration.toSecondsPart())
                : seconds(duration);
    }

    /** The same of a number of seconds. */
    public static String duration(double seconds) {
        return duration(Duration.ofMillis(Math.round(seconds * 1_000)));
    }

    /** A number of bytes with a unit. */
    public static String bytes(long bytes) {
        if (bytes < 1_024) {
            return bytes + " B";
        }
        var units = List.of("kB", "MB", "GB", "TB", "PB", "EB");
        double value = bytes;
        var unit = -1;
        while (value >= 1_024 && unit < units.size() - 1) {
            value /= 1_024;
            unit++;
        }
        return String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, units.get(unit));
    }

    /** {@code none}, a size, or a size with its upper bound. */
    public static String loss(PossibleLoss loss) {
        var known = bytes(loss.knownBytes());
        if (loss.atMostBytes().isEmpty()) {
            return "%s known, no upper bound".formatted(known);
        }
        long most = loss.atMostBytes().get();
        if (most > loss.knownBytes()) {
            return "%s known, up to %s and what was written since the last lag check".formatted(known, bytes(most));
        }
        return most == 0 ? "none" : known;
    }
}
