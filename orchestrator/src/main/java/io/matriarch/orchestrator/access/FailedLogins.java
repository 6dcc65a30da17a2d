package io.matriarch.orchestrator.access;

import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * Counts requests that failed authentication, by address and minute. Only failed requests are counted or refused, so a
 * valid token is never locked out.
 */
public final class FailedLogins {

    public static final int MAX_PER_ADDRESS = 10;
    public static final Duration WINDOW = Duration.ofMinutes(1);

    /** Limits a sender that has many addresses. */
    private static final int MAX_TOTAL = 600;

    private static final int ADDRESSES_KEPT = 4_096;

    /**
     * What to do about one failure.
     *
     * @param overLimit if true, the request gets status 429 and is not logged
     * @param unlogged the number of failures over the limit since the last logged one
     */
    public record Verdict(boolean overLimit, Duration retryAfter, long unlogged) {}

    private record Window(long beganNanos, long failures) {

        Window withFailure(long now) {
            return now - beganNanos < WINDOW.toNanos() ? new Window(beganNanos, failures + 1) : new Window(now, 1);
        }

        Duration left(long now) {
            return WINDOW.minusNanos(now - beganNanos);
        }
    }

    private final Ticker ticker;
    private final LinkedHashMap<String, Window> byAddress = new LinkedHashMap<>();
    private Window total;
    private long unlogged;

    public FailedLogins(Ticker ticker) {
        this.ticker = ticker;
        this.total = new Window(ticker.nanos(), 0);
    }

    public synchronized Verdict count(String address) {
        var now = ticker.nanos();
        var own = byAddress.getOrDefault(address, new Window(now, 0)).withFailure(now);
        byAddress.putLast(address, own);
        if (byAddress.size() > ADDRESSES_KEPT) {
            byAddress.pollFirstEntry();
        }
        if (own.failures() > MAX_PER_ADDRESS) {
            return new Verdict(true, own.left(now), ++unlogged);
        }
        total = total.withFailure(now);
        if (total.failures() > MAX_TOTAL) {
            return new Verdict(true, total.left(now), ++unlogged);
        }
        var verdict = new Verdict(false, Duration.ZERO, unlogged);
        unlogged = 0;
        return verdict;
    }
}
