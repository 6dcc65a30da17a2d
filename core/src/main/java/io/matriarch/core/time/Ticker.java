package io.matriarch.core.time;

import java.lang.management.ManagementFactory;

/** Monotonic time, for deadlines. It is never set back. */
@FunctionalInterface
public interface Ticker {

    /** Nanoseconds since an arbitrary moment; only differences have a meaning. */
    long nanos();

    /** The machine's monotonic clock. */
    static Ticker system() {
        return System::nanoTime;
    }

    /** The CPU time of the calling thread. */
    static Ticker processor() {
        return ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
    }
}
