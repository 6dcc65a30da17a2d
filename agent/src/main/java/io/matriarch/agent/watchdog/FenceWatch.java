package io.matriarch.agent.watchdog;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kills a server that still runs after its write deadline, because the watchdog process has failed to freeze it (A1). It has a thread of its own. */
public final class FenceWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);

    private static final Duration WATCHDOG_GOES_FIRST = Duration.ofMillis(100);

    /** A new agent may have to start a watchdog process first. */
    private static final Duration WATCHDOG_STARTS = Duration.ofSeconds(1);

    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(200);
    private static final Duration MAX_SLEEP = Duration.ofSeconds(1);

    private final PostgresServer server;
    private final Ticker ticker;
    private final Runnable fired;
    private final Thread thread;
    private final long startedNanos;
    private volatile Optional<Long> deadlineNanos = Optional.empty();
    private volatile boolean closed;

    /**
     * @param fired called after each kill, from the watch's thread
     */
    public FenceWatch(PostgresServer server, Ticker ticker, Runnable fired) {
        this.server = server;
        this.ticker = ticker;
        this.fired = fired;
        startedNanos = ticker.nanos();
        thread = Thread.ofPlatform().name("fence").daemon(true).start(this::watch);
    }

    /** Until when the server may accept writes; empty when it cannot. */
    public void moveDeadline(Optional<Long> untilNanos) {
        deadlineNanos = untilNanos;
        LockSupport.unpark(thread);
    }

    /** The watchdog may have been stalled together with this process, so the server has to run in two checks. */
    private void watch() {
        var ranBefore = false;
        while (!closed) {
            var left = leftNanos();
            if (left > 0) {
                ranBefore = false;
                LockSupport.parkNanos(Math.min(left, MAX_SLEEP.toNanos()));
                continue;
            }
            var runs = runs() && leftNanos() <= 0;
            if (runs && ranBefore && ticker.nanos() - startedNanos >= WATCHDOG_STARTS.toNanos()) {
                fence();
            }
            ranBefore = runs;
            var next = ticker.nanos() + BETWEEN_CHECKS.toNanos();
            while (!closed && next - ticker.nanos() > 0) {
                LockSupport.parkNanos(next - ticker.nanos());
            }
        }
    }

    private long leftNanos() {
        return deadlineNanos
                .map(deadline -> deadline + WATCHDOG_GOES_FIRST.toNanos() - ticker.nanos())
                .orElse(MAX_SLEEP.toNanos());
    }

    private boolean runs() {
        try {
            return !server.isFrozen();
        } catch (RuntimeException unknown) {
            return true;
        }
    }

    private void fence() {
        LOG.warn("the write deadline has passed and the watchdog process has not frozen PostgreSQL: killing it");
        try {
            var outcome = server.kill();
            LOG.warn("fencing PostgreSQL: {}", outcome);
        } catch (RuntimeException broken) {
            LOG.error("internal error while fencing PostgreSQL", broken);
        }
        fired.run();
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
