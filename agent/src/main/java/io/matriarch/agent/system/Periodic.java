package io.matriarch.agent.system;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs a check every second beside a blocking call, and interrupts that call when the check fails. */
public final class Periodic {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private Periodic() {}

    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** @throws IOException the check's, if that has failed */
    public static void during(Step work, Step check) throws IOException {
        var caller = Thread.currentThread();
        var ended = new CountDownLatch(1);
        var failure = new CompletableFuture<Optional<IOException>>();
        Thread.ofVirtual().name("periodic").start(() -> {
            try {
                while (!ended.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    check.run();
                }
            } catch (IOException | InterruptedException | RuntimeException e) {
                caller.interrupt();
                failure.complete(Optional.of(e instanceof IOException known ? known : new IOException(e)));
            } finally {
                failure.complete(Optional.empty());
            }
        });
        var own = Optional.<IOException>empty();
        try {
            work.run();
        } catch (IOException e) {
            own = Optional.of(e);
        } finally {
            ended.countDown();
        }
        var stopped = failure.join();
        if (stopped.isPresent()) {
            Thread.interrupted();
            throw stopped.get();
        }
        if (own.isPresent()) {
            throw own.get();
        }
    }
}
