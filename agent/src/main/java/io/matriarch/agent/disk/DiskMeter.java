package io.matriarch.agent.disk;

import io.matriarch.core.disk.DiskCause;
import io.matriarch.core.disk.DiskPolicy;
import io.matriarch.core.disk.DiskTrend;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows how fast one volume fills, and with what. For one thread; files are counted on another. */
final class DiskMeter {

    private static final Logger LOG = LoggerFactory.getLogger(DiskMeter.class);

    private static final Duration WITH_SPACE = Duration.ofMinutes(5);
    private static final Duration AT_RISK = Duration.ofSeconds(5);

    /** The next stage waits at most this long for its cause to be measured. */
    private static final Duration WAIT = Duration.ofMillis(100);

    /** Counting pauses for this many times as long as it took. */
    private static final int REST_AT_RISK = 20;

    private static final int REST_WITH_SPACE = 1_000;

    /**
     * For this long after a forecast, any steady growth gives another, so that a varying rate does not turn the warning
     * on and off.
     */
    private static final Duration HYSTERESIS = Duration.ofMinutes(1);

    private final Ticker ticker;
    private DiskTrend trend = DiskTrend.NONE;
    private Optional<Thread> counting = Optional.empty();
    private Optional<Long> forecastAtNanos = Optional.empty();
    private long countedAtNanos;
    private long countedFreeBytes;
    private volatile long tookNanos;
    private volatile Map<DiskCause, Long> withSpace = Map.of();
    private volatile Map<DiskCause, Long> firstAtRisk = Map.of();
    private volatile Map<DiskCause, Long> latest = Map.of();

    DiskMeter(Ticker ticker) {
        this.ticker = ticker;
    }

    DiskPolicy.Volume read(DiskVolume volume) throws InterruptedException {
        var free = volume.disk().freeBytes();
        var limits = volume.limits();
        var reserve = volume.reserve();
        trend = trend.after(
                Duration.ofNanos(ticker.nanos()),
                free + (reserve == DiskPolicy.Reserve.PRESENT ? limits.reserve() : 0));
        var untilFull = forecast(free < limits.low());
        var atRisk = new DiskPolicy.Volume(
                        volume.name(), free, limits, volume.holdsWal(), reserve, untilFull, Optional.empty())
                .isAtRisk();
        var pause = atRisk
                ? Math.max(AT_RISK.toNanos(), REST_AT_RISK * tookNanos)
                : Math.max(WITH_SPACE.toNanos(), REST_WITH_SPACE * tookNanos);
        var isDue = ticker.nanos() - countedAtNanos > pause
                || (atRisk && (latest.isEmpty() || countedFreeBytes - free > limits.refuseWrites() / 2));
        if (counting.isEmpty() || (isDue && !counting.get().isAlive())) {
            countedAtNanos = ticker.nanos();
            countedFreeBytes = free;
            counting =
                    Optional.of(Thread.ofPlatform().name("disk usage").daemon().start(() -> count(volume, atRisk)));
            var _ = counting.get().join(WAIT);
        }
        return new DiskPolicy.Volume(
                volume.name(),
                free,
                limits,
                volume.holdsWal(),
                reserve,
                untilFull,
                volume.lacksInodes()
                        ? Optional.of(DiskCause.INODES)
                        : DiskCause.of(List.of(firstAtRisk, withSpace), latest, limits));
    }

    private Optional<Duration> forecast(boolean isLow) {
        var untilFull = trend.untilFull(isLow);
        if (untilFull.isPresent()) {
            forecastAtNanos = Optional.of(ticker.nanos());
        }
        return untilFull.or(() -> forecastAtNanos
                .filter(at -> ticker.nanos() - at < HYSTERESIS.toNanos())
                .flatMap(_ -> trend.untilFull(true)));
    }

    private void count(DiskVolume volume, boolean atRisk) {
        var began = ticker.nanos();
        try {
            var sizes = volume.measure();
            firstAtRisk = latest.isEmpty() ? sizes : firstAtRisk;
            latest = atRisk ? sizes : Map.of();
            if (!atRisk) {
                withSpace = sizes;
            }
        } catch (IOException changedMeanwhile) {
            LOG.debug("cannot measure the {} disk: {}", volume.name(), changedMeanwhile.toString());
        }
        tookNanos = ticker.nanos() - began;
    }
}
