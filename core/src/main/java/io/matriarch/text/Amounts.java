package io.matriarch.text;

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
}
