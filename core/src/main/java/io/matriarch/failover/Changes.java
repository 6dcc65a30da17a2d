package io.matriarch.failover;

import io.matriarch.protocol.agent.AgentReport;
import java.time.Instant;
import java.util.Optional;

/**
 * When the reports of one instance last changed, by the orchestrator's clock.
 *
 * @param walAt when the end of its WAL last made {@link WalProgress}: flushed on a primary, received on a standby
 * @param healthAt when its health condition appeared, changed or ended
 * @param fencedSinceReport whether PostgreSQL was killed over SSH after the last report, which is then out of date
 */
public record Changes(Optional<Instant> walAt, Optional<Instant> healthAt, boolean fencedSinceReport) {

    static final Changes NONE = new Changes(Optional.empty(), Optional.empty(), false);

    Changes after(NodeView before, AgentReport next, Instant at) {
        var moved = next.postgres()
                .position()
                .filter(end -> WalProgress.isMade(before.lastEnd(), end))
                .map(_ -> at);
        var sameHealth = before.report()
                .filter(last -> last.ailment().equals(next.ailment()))
                .isPresent();
        return new Changes(moved.or(() -> walAt), sameHealth ? healthAt : Optional.of(at), false);
    }

    Changes fenced() {
        return new Changes(walAt, healthAt, true);
    }
}
