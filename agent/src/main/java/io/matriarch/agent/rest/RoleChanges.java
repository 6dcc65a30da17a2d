package io.matriarch.agent.rest;

import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Wakes the health checks that wait for a change of this instance's role. */
final class RoleChanges {

    private List<Object> role = List.of();
    private CountDownLatch next = new CountDownLatch(1);
    private boolean closed;

    /** Call it after {@code seen} has become what requests are answered from. */
    synchronized void consider(Snapshot seen) {
        var at = seen.lastStepNanos();
        var now = List.<Object>of(
                seen.isLeaderAt(at),
                seen.isStandbyLeaderAt(at),
                seen.poolsForLeaderAt(at),
                seen.isReplica(),
                seen.serverAway(),
                seen.exceedsMaxLag(),
                seen.config());
        if (!closed && !now.equals(role)) {
            role = now;
            next.countDown();
            next = new CountDownLatch(1);
        }
    }

    /** From now on nothing waits. */
    synchronized void close() {
        closed = true;
        next.countDown();
    }

    /** Opens at the next change. */
    synchronized CountDownLatch next() {
        return next;
    }
}
