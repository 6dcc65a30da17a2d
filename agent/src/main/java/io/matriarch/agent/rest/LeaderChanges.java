package io.matriarch.agent.rest;

import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Wakes the health checks that wait for this instance to become the leader. */
final class LeaderChanges {

    private List<Boolean> leads = List.of();
    private CountDownLatch next = new CountDownLatch(1);

    /** Call it after {@code seen} has become what requests are answered from. */
    synchronized void consider(Snapshot seen) {
        var at = seen.beatNanos();
        var now = List.of(seen.isLeaderAt(at), seen.isStandbyLeaderAt(at), seen.poolsForLeaderAt(at));
        if (!now.equals(leads)) {
            leads = now;
            next.countDown();
            next = new CountDownLatch(1);
        }
    }

    /** Opens at the next change. */
    synchronized CountDownLatch next() {
        return next;
    }
}
