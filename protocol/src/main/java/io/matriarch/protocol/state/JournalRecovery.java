package io.matriarch.protocol.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.value.OnClockCorrection;
import io.matriarch.protocol.wal.FoundHistory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The recovery of a journal that was found to be older than its cluster.
 *
 * @param pending true from {@link JournalOutdated} until {@link ClusterAdopted}
 * @param replacesUntil the hosts' configurations issued up to then may be replaced, although this journal has not
 *     issued them
 */
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record JournalRecovery(
        boolean pending,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> replacesUntil) {

    static ClusterState onOutdated(ClusterState state) {
        return state.toBuilder()
                .adoption(Optional.of(new JournalRecovery(true, state.replacesUntil())))
                .catalog(CatalogState::closed)
                .build();
    }

    /**
     * A parameter rollout starts again, because it restarts only servers that report a pending restart. A rolling restart may have ended since,
     * and a schedule may have been cancelled, so both are dropped. So is a generation of the catalog, unless the adopting {@code apply} has opened it.
     */
    static ClusterState onAdopted(ClusterState state, ClusterAdopted e) {
        var next = state.toBuilder()
                .adoption(ended(e.replacesUntil().or(state::replacesUntil)))
                .endChange()
                .endSuspicion()
                .unscheduleAll()
                .etcdMove(Optional.empty())
                .rollout(rollout -> Rollout.begun(rollout.operation(), e.at()))
                .rotation(state.rotation().filter(last -> last.running().isEmpty()))
                .epoch(e.highestEpoch())
                .leader(new Leadership(e.leader(), e.epoch(), e.timeline(), e.at(), Optional.empty()))
                .system(e.system())
                .spentTimeline(e.spentTimeline())
                .standbys(e.standbys())
                .upstream(e.upstream())
                .paused(e.paused())
                .handsOff(e.handsOff());
        if (state.leader().isPresent() && !state.isOutdated()) {
            next.catalog(CatalogState::closed);
        }
        if (state.rollout().flatMap(Rollout::restart).isPresent()) {
            next.endRollout();
        }
        for (var id : state.instances().keySet()) {
            var membership =
                    id.equals(e.leader()) || e.replicas().contains(id) ? Membership.JOINED : Membership.EXPECTED;
            next.with(id, instance -> instance.finishTask().become(membership, e.at()));
        }
        for (var past : e.history().map(FoundHistory::rebuilds).orElse(List.of())) {
            next.with(past.instance(), instance -> instance.recordedRebuild(past.id()));
        }
        return next.build();
    }

    /** What a cluster that is registered again keeps: its hosts may be the same. */
    static Optional<JournalRecovery> keptFrom(ClusterState removed) {
        return ended(removed.replacesUntil());
    }

    private static Optional<JournalRecovery> ended(Optional<Instant> replacesUntil) {
        return replacesUntil.map(_ -> new JournalRecovery(false, replacesUntil));
    }
}
