package io.matriarch.agent.backup;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import java.time.Duration;

/**
 * When the agent may ask for a backup: only on observations made after the last one ended, and less and less often
 * while backups do not help.
 */
public final class BackupRetries {

    private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);
    private static final int MAX_DOUBLINGS = 6;

    private final Ticker ticker;

    /** Odd while a backup runs. */
    private long generation;

    private int futileAttempts;
    private Deadline pause;

    public BackupRetries(Ticker ticker) {
        this.ticker = ticker;
        pause = Deadline.in(Duration.ZERO, ticker);
    }

    synchronized long generation() {
        return generation;
    }

    public synchronized void begun() {
        generation++;
    }

    public synchronized void ended() {
        generation++;
        pause = Deadline.in(FIRST_PAUSE.multipliedBy(1L << Math.min(futileAttempts++, MAX_DOUBLINGS)), ticker);
    }

    /** Records that the repositories needed no backup at that generation. */
    synchronized void satisfied(long seenAt) {
        if (isCurrent(seenAt)) {
            futileAttempts = 0;
            pause = Deadline.in(Duration.ZERO, ticker);
        }
    }

    synchronized boolean mayAsk(long seenAt) {
        return isCurrent(seenAt) && pause.hasPassed();
    }

    private boolean isCurrent(long seenAt) {
        return seenAt == generation && generation % 2 == 0;
    }
}
