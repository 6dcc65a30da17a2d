package io.matriarch.simulator.client;

import java.util.random.RandomGenerator;

/** How often a client writes, and how much WAL each write generates. */
final class WritePace {

    private static final long LIGHT_EVERY_NANOS = 200_000_000;

    /** One write stands for all transactions of that time. */
    private static final long LOADED_EVERY_NANOS = 50_000_000;

    private static final double LEAST_BYTES = 100;
    private static final double BYTES_RATIO = 80;

    /** Of small transactions: log-uniform from 100 to 8,000 bytes. */
    private static final int[] SIZES = sizes(256);

    private final long bytesPerSecond;

    /** @param bytesPerSecond of WAL; 0 for five small transactions a second */
    WritePace(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    private static int[] sizes(int number) {
        var sizes = new int[number];
        for (var i = 0; i < number; i++) {
            sizes[i] = (int) Math.round(LEAST_BYTES * StrictMath.pow(BYTES_RATIO, (i + 0.5) / number));
        }
        return sizes;
    }

    /** The mean time from one write to the next. */
    long everyNanos() {
        return bytesPerSecond == 0 ? LIGHT_EVERY_NANOS : LOADED_EVERY_NANOS;
    }

    int drawBytes(RandomGenerator random) {
        if (bytesPerSecond == 0) {
            return SIZES[random.nextInt(SIZES.length)];
        }
        var mean = bytesPerSecond * (LOADED_EVERY_NANOS / 1e9);
        return (int) Math.max(1, Math.round(mean * random.nextDouble(0.5, 1.5)));
    }
}
