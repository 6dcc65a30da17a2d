package io.matriarch.simulator.postgres;

import java.util.Arrays;

/** The recent flush positions with their times, for as long as a message to a standby can be in transit. */
final class FlushLog {

    private static final long REMEMBERED_NANOS = 20_000_000_000L;

    private long[] times = new long[64];
    private long[] ends = new long[64];
    private int size;

    /** Records that WAL is flushed up to {@code end} from {@code nowNanos} on. */
    void add(long nowNanos, long end) {
        if (size == times.length) {
            forgetBefore(nowNanos - REMEMBERED_NANOS);
        }
        times[size] = nowNanos;
        ends[size++] = end;
    }

    /** Forgets all entries, as when the WAL is replaced. */
    void restart(long nowNanos, long end) {
        size = 0;
        add(nowNanos, end);
    }

    /** The flush position at that time; the oldest known one for an earlier time. */
    long at(long nanos) {
        var index = indexAt(nanos);
        return index >= 0 ? ends[index] : size > 0 ? ends[0] : 0;
    }

    /** The time of the last flush before that moment; the oldest known one if there was none. */
    long lastBefore(long nanos) {
        var index = indexAt(nanos);
        return index >= 0 ? times[index] : size > 0 ? times[0] : 0;
    }

    /** Searches backwards, because most queries are for recent times. */
    private int indexAt(long nanos) {
        var index = size - 1;
        while (index >= 0 && times[index] > nanos) {
            index--;
        }
        return index;
    }

    private void forgetBefore(long horizonNanos) {
        var keepFrom = 0;
        while (keepFrom + 1 < size && times[keepFrom + 1] <= horizonNanos) {
            keepFrom++;
        }
        if (keepFrom < size / 2) {
            times = Arrays.copyOf(times, size * 2);
            ends = Arrays.copyOf(ends, size * 2);
        }
        System.arraycopy(times, keepFrom, times, 0, size - keepFrom);
        System.arraycopy(ends, keepFrom, ends, 0, size - keepFrom);
        size -= keepFrom;
    }
}
