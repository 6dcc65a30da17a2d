package io.matriarch.orchestrator.cluster;

import io.matriarch.core.observation.Observations;
import java.time.Duration;
import java.time.Instant;

/**
 * Detects that this process has stalled, as in a garbage collection or a paused VM. The reports of that time are still
 * queued then, and a decision on the first of them would replace a primary that has long recovered.
 */
final class StallDetector {
    /** The longest time between two ticks is 1 s. */
    private static final Duration NOTICEABLE = Duration.ofMillis(1500);

    /** After a longer stall, the timeouts that depend on this orchestrator's observations start again. */
    private static final Duration LONG_STALL = Duration.ofSeconds(10);

    private static final Duration CATCHING_UP = Duration.ofMillis(100);

    /** Under a load that lets the actor run only in short bursts, it must still get to decide. */
    private static final int MOST_IN_A_ROW = 3;

    private Instant ranAt = Instant.MAX;
    private Instant caughtUpAt = Instant.MIN;
    private int inARow;
    private boolean isUnhandled;
    private Instant resumedAt = Instant.MIN;

    /** Call it whenever the actor could decide. */
    boolean isCatchingUp(Instant now) {
        isUnhandled |= ranAt.isBefore(now.minus(NOTICEABLE));
        if (ranAt.isBefore(now.minus(LONG_STALL))) {
            resumedAt = now;
        }
        if (inARow < MOST_IN_A_ROW && ranAt.isBefore(now.minus(NOTICEABLE))) {
            caughtUpAt = now.plus(CATCHING_UP);
            inARow++;
        }
        ranAt = now;
        if (now.isBefore(caughtUpAt)) {
            return true;
        }
        inARow = 0;
        return false;
    }

    /** True once after each stall, and after a write that took as long. */
    boolean takeStall() {
        var stalled = isUnhandled;
        isUnhandled = false;
        return stalled;
    }

    /** A slow write to the journal is no reason to wait, because the actor catches up after each write anyway. */
    void wrote(Instant now) {
        isUnhandled |= ranAt.isBefore(now.minus(NOTICEABLE));
        ranAt = now;
    }

    Observations sinceLastLongStall(Observations observed) {
        return observed.startedAt().isBefore(resumedAt) ? observed.restarted(resumedAt) : observed;
    }
}
