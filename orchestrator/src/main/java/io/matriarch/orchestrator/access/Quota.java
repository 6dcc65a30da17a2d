package io.matriarch.orchestrator.access;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** A limited resource, such as connections, that callers acquire and release. */
public final class Quota {

    /** The amount that one caller has acquired. */
    @FunctionalInterface
    public interface Share {

        /** Idempotent. */
        void release();
    }

    private final long total;
    private final long perCaller;
    private final Map<String, Long> byCaller = new HashMap<>();
    private long taken;

    public Quota(long total, long perCaller) {
        this.total = total;
        this.perCaller = perCaller;
    }

    /**
     * Empty when that would exceed a limit.
     *
     * @param reserved how much of the total has to stay free for others
     */
    public synchronized Optional<Share> take(String caller, long amount, long reserved) {
        if (taken + amount > total - reserved || byCaller.getOrDefault(caller, 0L) + amount > perCaller) {
            return Optional.empty();
        }
        add(caller, amount);
        var released = new AtomicBoolean();
        return Optional.of(() -> {
            if (!released.getAndSet(true)) {
                add(caller, -amount);
            }
        });
    }

    private synchronized void add(String caller, long amount) {
        taken += amount;
        byCaller.merge(caller, amount, Long::sum);
        byCaller.remove(caller, 0L);
    }
}
