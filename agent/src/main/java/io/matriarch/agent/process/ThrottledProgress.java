package io.matriarch.agent.process;

import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.RecoveryProgress;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Passes the progress of one task on a few times a second, and when it first reaches its total. pgBackRest reports every file, faster than the
 * agent's loop takes inputs, and a lease renewal that waited behind those reports would come too late for the primary.
 */
public final class ThrottledProgress implements Consumer<Progress> {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Ticker ticker;
    private final Consumer<Progress> listener;
    private long nextNanos;
    private boolean reachedTotal;

    public ThrottledProgress(Ticker ticker, Consumer<Progress> listener) {
        this.ticker = ticker;
        this.listener = listener;
        nextNanos = ticker.nanos();
    }

    @Override
    public synchronized void accept(Progress progress) {
        var now = ticker.nanos();
        var complete = progress.doneBytes() >= progress.totalBytes().orElse(Long.MAX_VALUE);
        // A recovery reports its time once a second, and the last report is its result.
        var hasTime = progress.recovered().flatMap(RecoveryProgress::reached).isPresent();
        if (hasTime || now - nextNanos >= 0 || (complete && !reachedTotal)) {
            nextNanos = now + INTERVAL.toNanos();
            reachedTotal |= complete;
            listener.accept(progress);
        }
    }
}
