package io.matriarch.agent.process;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.StandbyKey;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/** The keys {@code sync} and {@code leader} for health checks. One caller at a time starts a read and waits briefly; the others, and all while etcd is away, get the last value. */
final class SyncKeyCache {

    private static final String KEY = "sync";
    private static final String LEADER = "leader";
    private static final Duration LEADER_VALID_FOR = Duration.ofSeconds(5);
    private static final Duration MAX_AGE = Duration.ofSeconds(2);
    private static final Duration WAIT = Duration.ofMillis(200);

    /** Long, because a call that times out closes the connection that renews the lease. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final BiFunction<List<String>, Duration, Optional<SortedMap<String, String>>> etcd;
    private final Ticker ticker;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile Deadline expiry;
    private volatile Deadline leaderSeenUntil;
    private volatile Optional<StandbyRecord> last = Optional.empty();

    SyncKeyCache(BiFunction<List<String>, Duration, Optional<SortedMap<String, String>>> etcd, Ticker ticker) {
        this.etcd = etcd;
        this.ticker = ticker;
        expiry = Deadline.in(Duration.ZERO, ticker);
        leaderSeenUntil = expiry;
    }

    Optional<StandbyRecord> get() {
        refresh();
        return last;
    }

    /** False while etcd is away. */
    boolean hasLeader() {
        refresh();
        return !leaderSeenUntil.hasPassed();
    }

    private void refresh() {
        if (expiry.hasPassed() && reading.compareAndSet(false, true)) {
            try {
                Thread.startVirtualThread(this::read).join(WAIT);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void read() {
        try {
            etcd.apply(List.of(KEY, LEADER), TIMEOUT).ifPresent(keys -> {
                last = Optional.ofNullable(keys.get(KEY)).flatMap(StandbyKey::parse);
                leaderSeenUntil = Deadline.in(keys.containsKey(LEADER) ? LEADER_VALID_FOR : Duration.ZERO, ticker);
            });
            expiry = Deadline.in(MAX_AGE, ticker);
        } finally {
            reading.set(false);
        }
    }
}
