package io.matriarch.agent.runtime;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks in order on a thread of its own. When its queue is full it drops the oldest task, so no caller waits. */
public final class SerialWorker implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ThreadPoolExecutor thread;

    public SerialWorker(String name, int capacity) {
        thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(capacity),
                Thread.ofPlatform().name(name).daemon().factory(),
                new ThreadPoolExecutor.DiscardOldestPolicy());
        thread.prestartCoreThread();
    }

    public void execute(Runnable task) {
        thread.execute(task);
    }

    /** Waits for the tasks that were added so far; false after the timeout. */
    public boolean flush(Duration timeout) {
        var reached = new CountDownLatch(1);
        thread.execute(reached::countDown);
        try {
            return reached.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        flush(CLOSE_TIMEOUT);
        thread.shutdownNow();
    }
}
