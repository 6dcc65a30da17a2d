package io.matriarch.agent.wal;

import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * PostgreSQL measures a WAL receiver's silence by the wall clock. This bounds that figure by the monotonic clock. For
 * one thread.
 */
public final class ReceiverSilence {

    private final Ticker ticker;
    private String message = "";
    private long askedNanos;
    private OptionalLong lastAskedNanos = OptionalLong.empty();

    /** The last message came between these. */
    private OptionalLong afterNanos = OptionalLong.empty();

    private long beforeNanos;

    public ReceiverSilence(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Call it before each query. */
    public void asking() {
        askedNanos = ticker.nanos();
    }

    /** @param receivedAt identifies the last message */
    public Duration bounded(String receivedAt, Duration told) {
        var now = ticker.nanos();
        if (!receivedAt.equals(message)) {
            message = receivedAt;
            afterNanos = lastAskedNanos;
            beforeNanos = now;
        }
        lastAskedNanos = OptionalLong.of(askedNanos);
        return Duration.ofNanos(Math.clamp(
                told.toNanos(),
                Math.max(0, askedNanos - beforeNanos),
                afterNanos.isPresent() ? now - afterNanos.getAsLong() : Long.MAX_VALUE));
    }
}
