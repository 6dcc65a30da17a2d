package io.matriarch.core.disk;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The free space of one file system over the last hours, oldest first. */
public record DiskTrend(List<Sample> samples) {

    public static final DiskTrend NONE = new DiskTrend(List.of());

    private static final List<Duration> WINDOWS =
            Stream.of(6, 30, 180, 900, 3_600, 21_600).map(Duration::ofSeconds).toList();

    /**
     * A rate is extrapolated over this many times the period in which it was seen, so a short load on a large disk
     * causes no warning.
     */
    private static final int REACH = 4;

    /** Samples are about this fraction of their age apart. */
    private static final int THINNING = 16;

    /** @param uptime on a monotonic clock */
    public record Sample(Duration uptime, long freeBytes) {}

    public DiskTrend {
        samples = List.copyOf(samples);
    }

    public DiskTrend after(Duration uptime, long freeBytes) {
        var kept = new ArrayList<Sample>();
        for (var sample : samples) {
            var ageMillis = uptime.minus(sample.uptime()).toMillis();
            if (ageMillis < 2 * WINDOWS.getLast().toMillis()
                    && (kept.isEmpty()
                            || sample.uptime().minus(kept.getLast().uptime()).toMillis() >= ageMillis / THINNING)) {
                kept.add(sample);
            }
        }
        kept.add(new Sample(uptime, freeBytes));
        return new DiskTrend(kept);
    }

    /** @param isLow whether any steady rate is of interest, however far it has to be extrapolated */
    public Optional<Duration> untilFull(boolean isLow) {
        return WINDOWS.stream()
                .flatMap(
                        window -> over(window).filter(left -> left.compareTo(window.multipliedBy(REACH)) <= 0).stream())
                .findFirst()
                .or(() -> WINDOWS.reversed().stream()
                        .filter(_ -> isLow)
                        .flatMap(window -> over(window).stream())
                        .findFirst());
    }

    /** By the slower half of the window: one large file is no trend. */
    private Optional<Duration> over(Duration window) {
        return ago(window)
                .flatMap(first -> ago(window.dividedBy(2))
                        .map(middle -> Math.min(rate(first, middle), rate(middle, samples.getLast()))))
                .filter(rate -> rate > 0)
                .map(rate -> Duration.ofSeconds((long) (samples.getLast().freeBytes() / rate)));
    }

    private Optional<Sample> ago(Duration age) {
        return samples.reversed().stream()
                .filter(sample ->
                        samples.getLast().uptime().minus(sample.uptime()).compareTo(age) >= 0)
                .findFirst();
    }

    /** In bytes a second. */
    private static double rate(Sample from, Sample to) {
        return 1e3
                * (from.freeBytes() - to.freeBytes())
                / Math.max(1, to.uptime().minus(from.uptime()).toMillis());
    }
}
