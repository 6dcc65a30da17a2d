package io.matriarch.app.system;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One client that inserts a row every 10 ms, and counts what was acknowledged. */
final class CountingWriter implements AutoCloseable {

    private static final Duration PERIOD = Duration.ofMillis(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final Thread thread;
    private volatile boolean running = true;

    CountingWriter(String url, String name) {
        thread = Thread.ofPlatform().daemon().start(() -> run(url, name));
    }

    private void run(String url, String name) {
        var last = Optional.<Long>empty();
        while (running) {
            try (var connection = ServiceClients.connect(url, "live")) {
                while (running) {
                    var id = ServiceClients.ask(
                            connection, "insert into written (writer) values ('%s') returning id".formatted(name));
                    var now = System.nanoTime();
                    longestGapNanos.accumulateAndGet(now - last.orElse(now), Math::max);
                    last = Optional.of(now);
                    acknowledged.add(id);
                    LockSupport.parkNanos(PERIOD.toNanos());
                }
            } catch (SQLException failure) {
                failures.add(String.valueOf(failure.getMessage()));
                LockSupport.parkNanos(PERIOD.toNanos());
            }
        }
    }

    long acknowledged() {
        return acknowledged.size();
    }

    List<String> acknowledgedIds() {
        return List.copyOf(acknowledged);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    Duration longestGap() {
        return Duration.ofNanos(longestGapNanos.get());
    }

    @Override
    public void close() {
        stop();
    }

    void stop() {
        running = false;
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
