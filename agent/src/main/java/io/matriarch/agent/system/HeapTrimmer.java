package io.matriarch.agent.system;

import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;

/**
 * Keeps the agent's heap near the size of its live objects. The serial collector expands the old generation up to its
 * limit before it collects there, so the garbage of each long listing would stay resident.
 */
public final class HeapTrimmer {

    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final long GROWTH_BYTES = 8L << 20;

    private HeapTrimmer() {}

    /** Runs until the process ends. */
    public static void start(Pause pause) {
        Thread.ofVirtual().name("heap-trimmer").start(() -> {
            var runtime = Runtime.getRuntime();
            try {
                for (var trimmedBytes = runtime.totalMemory(); ; pause.pause(INTERVAL)) {
                    if (runtime.totalMemory() > trimmedBytes + GROWTH_BYTES) {
                        runtime.gc();
                        trimmedBytes = runtime.totalMemory();
                    }
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
