package io.matriarch.simulator.measurement;

import io.matriarch.core.time.Ticker;
import io.matriarch.simulator.calibration.CalibrationFile.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The measured durations of each operation. */
public final class Samples {

    private static final double MILLI = 1e6;

    private final Ticker ticker;
    private final Map<String, List<Long>> nanos = new HashMap<>();

    public Samples(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Runs the work and records its duration. */
    <T> T time(String what, Callable<T> work) {
        var before = ticker.nanos();
        T result;
        try {
            result = work.call();
        } catch (RuntimeException failed) {
            throw failed;
        } catch (Exception failed) {
            throw new MeasurementFailure(what + ": " + failed.getMessage(), failed);
        }
        add(what, ticker.nanos() - before);
        return result;
    }

    void add(String what, long tookNanos) {
        nanos.computeIfAbsent(what, _ -> new ArrayList<>()).add(tookNanos);
    }

    /**
     * The median and the 99th percentile, by nearest rank.
     *
     * @throws MeasurementFailure if there is no sample
     */
    public Entry entry(String what, String note) {
        var all = nanos.getOrDefault(what, List.of()).stream().sorted().toList();
        if (all.isEmpty()) {
            throw new MeasurementFailure(what + " was never measured");
        }
        return new Entry(millis(all, 0.5), millis(all, 0.99), all.size(), note);
    }

    /** In milliseconds, to the microsecond. */
    private static double millis(List<Long> sorted, double share) {
        var index = (int) Math.ceil(share * sorted.size()) - 1;
        return Math.max(1, Math.round(sorted.get(index) / MILLI * 1_000)) / 1_000.0;
    }
}
