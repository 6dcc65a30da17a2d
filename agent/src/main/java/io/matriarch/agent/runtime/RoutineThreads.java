package io.matriarch.agent.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Platform threads for work that repeats every second. A virtual thread that starts, or waits for a socket, also wakes
 * other threads.
 */
public final class RoutineThreads {

    private RoutineThreads() {}

    /** Started ahead, so that they work on a host at its limit of processes. A task that finds all busy gets a virtual thread. */
    public static ExecutorService start(String name, int count) {
        var pool = new ThreadPoolExecutor(
                count,
                count,
                0,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name(name + "-", 0).daemon().factory(),
                (task, _) -> Thread.ofVirtual().name(name).start(task));
        pool.prestartAllCoreThreads();
        return pool;
    }
}
