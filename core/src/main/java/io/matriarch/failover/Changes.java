package io.matriarch.failover;

import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.id.Lsn;
import java.time.Instant;
import java.util.Optional;

/**
 * When the reports of one instance last changed, by the orchestrator's clock.
 *
 * @param walAt when the end of its WAL last made progress: flushed on a primary, received on a standby
 * @param healthAt when its health condition appeared, changed or ended
 * @param fencedSinceReport whether PostgreSQL was killed over SSH after the last report, which is then out of date
 */
public record Changes(Optional<Instant> walAt, Optional<Instant> healthAt, boolean fencedSinceReport) {

    static final Changes NONE = new Changes(Optional.empty(), Optional.empty(), false);

    /** The background writer and the checkpointer log less than this now and then, also while no client is served. */
    private static final long LEAST_BYTES = 256;

    Changes after(Optional<AgentReport> previous, Optional<Lsn> lastEnd, AgentReport next, Instant at) {
        var moved = next.postgres()
                .position()
                .filter(end -> isProgress(lastEnd, end))
                .map(_ -> at);
        var sameHealth =
                previous.filter(last -> last.ailment().equals(next.ailment())).isPresent();
        return new Changes(moved.or(() -> walAt), sameHealth ? healthAt : Optional.of(at), false);
    }

    static boolean isProgress(Optional<Lsn> before, Lsn end) {
        return before.filter(last -> end.isAtLeast(last) && end.bytesAheadOf(last) < LEAST_BYTES)
                .isEmpty();
    }

    Changes fenced() {
        return new Changes(walAt, healthAt, true);
    }
}
