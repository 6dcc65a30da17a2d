package io.matriarch.orchestrator.access;

import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The connections that have not yet sent a valid token. When there are too many, a new one displaces the oldest of the
 * address that has the most. If new ones were refused instead, idle connections could lock out all clients.
 *
 * @param <C> a connection
 */
public final class PendingConnections<C> {

    /** Time for a client to send its request. A burst of connections waits in the kernel's backlog meanwhile. */
    private static final Duration GRACE = Duration.ofMillis(250);

    private record Opened(String address, long atNanos) {}

    private final int limit;
    private final Ticker ticker;
    private final Map<C, Opened> pending = new LinkedHashMap<>();

    public PendingConnections(int limit, Ticker ticker) {
        this.limit = limit;
        this.ticker = ticker;
    }

    /** How long to wait before the next {@link #add}. */
    public synchronized Duration delay() {
        return toDisplace()
                .map(oldest ->
                        GRACE.minusNanos(ticker.nanos() - oldest.getValue().atNanos()))
                .filter(Duration::isPositive)
                .orElse(Duration.ZERO);
    }

    /** Returns the connection that has to be closed for it. */
    public synchronized Optional<C> add(C connection, String address) {
        var displaced = toDisplace().map(Map.Entry::getKey);
        displaced.ifPresent(pending::remove);
        pending.put(connection, new Opened(address, ticker.nanos()));
        return displaced;
    }

    /** Returns whether it was pending. */
    public synchronized boolean remove(C connection) {
        return pending.remove(connection) != null;
    }

    private Optional<Map.Entry<C, Opened>> toDisplace() {
        if (pending.size() < limit) {
            return Optional.empty();
        }
        var counts = pending.values().stream().collect(Collectors.groupingBy(Opened::address, Collectors.counting()));
        // Of equal elements, max keeps the first, which is the oldest.
        return pending.entrySet().stream()
                .max(Comparator.comparing(
                        entry -> counts.getOrDefault(entry.getValue().address(), 0L)));
    }
}
