package io.matriarch.agent.process;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The threads of backups and restores, so that one can be stopped. An interrupt kills the program that a thread waits for. */
final class ArchiveJobs {

    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(5);

    private final Map<Long, Thread> running = new ConcurrentHashMap<>();

    void start(String name, long id, Runnable job) {
        var thread = Thread.ofVirtual().name(name).unstarted(() -> {
            try {
                job.run();
            } finally {
                running.remove(id);
            }
        });
        running.put(id, thread);
        thread.start();
    }

    /** Blocks; returns whether the job has ended. */
    boolean stop(long id) {
        var thread = running.get(id);
        if (thread == null) {
            return true;
        }
        thread.interrupt();
        try {
            return thread.join(STOP_TIMEOUT);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
