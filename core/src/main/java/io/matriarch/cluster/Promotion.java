package io.matriarch.cluster;

import io.matriarch.failover.LeaderCondition;
import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.PromotionStarted;
import io.matriarch.protocol.id.IdGenerator;
import java.time.Instant;
import java.util.Optional;

/**
 * When a standby cluster comes to accept writes of its own: once it is declared without an upstream, and its leader is well. One that is
 * not is replaced first, as ever. Nothing but this event makes anybody there writable.
 */
final class Promotion {

    private Promotion() {}

    static Optional<PromotionStarted> event(ClusterState state, Observations seen, Instant now, IdGenerator ids) {
        var isWanted = state.isStandby() && state.settings().inside().upstream().isEmpty();
        if (!isWanted || state.change().isPresent() || seen.key() instanceof LeaderKey.Unknown) {
            return Optional.empty();
        }
        return state.leader()
                .filter(leader -> seen.node(leader.instance()).isAttached()
                        && LeaderCondition.of(state, leader, seen, Timings.of(state.settings()), now)
                                instanceof LeaderCondition.Well)
                .map(leader -> new PromotionStarted(
                        ids.next(),
                        seen.nextAfter(state.epoch()),
                        leader.instance(),
                        state.upstream().orElseThrow(),
                        "pg_upstream was removed from the inventory",
                        now));
    }
}
