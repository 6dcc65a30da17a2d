package io.matriarch.ssh;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many connections are opened at a time. Thousands of key exchanges at once share the processor, so that all of them time out and are
 * tried again.
 */
final class ConnectQueue {

    private final Semaphore places;
    private final Duration longest;
    private final Executor threads;

    /** A place in use. */
    interface Place extends AutoCloseable {
        @Override
        void close();
    }

    /** @param longest after this a place is free again, so that hosts which do not answer hold up the others only briefly */
    ConnectQueue(int atOnce, Duration longest, Executor threads) {
        this.places = new Semaphore(atOnce, true);
        this.longest = longest;
        this.threads = threads;
    }

    /** Waits for a place, in the order of arrival. */
    Place enter() throws InterruptedException {
        places.acquire();
        var left = new CountDownLatch(1);
        try {
            threads.execute(() -> releaseAfter(left));
        } catch (RejectedExecutionException stopping) {
            places.release();
        }
        return left::countDown;
    }

    private void releaseAfter(CountDownLatch left) {
        try {
            var _ = left.await(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            places.release();
        }
    }
}
