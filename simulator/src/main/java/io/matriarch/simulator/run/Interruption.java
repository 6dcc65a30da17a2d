package io.matriarch.simulator.run;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Between {@link #listen} and {@link #close}, Ctrl-C interrupts the working thread and delays the exit until it has
 * reported.
 */
final class Interruption implements AutoCloseable {

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(20);

    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread hook;

    private Interruption(Thread worker) {
        hook = Thread.ofPlatform().name("interruption").unstarted(() -> {
            worker.interrupt();
            awaitTheEnd();
        });
    }

    static Interruption listen() {
        var interruption = new Interruption(Thread.currentThread());
        Runtime.getRuntime().addShutdownHook(interruption.hook);
        return interruption;
    }

    private void awaitTheEnd() {
        try {
            if (!done.await(REPORT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                System.err.println("matriarch: stopped without a report");
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        done.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // The hook is already running, and lets the process exit.
        }
    }
}
