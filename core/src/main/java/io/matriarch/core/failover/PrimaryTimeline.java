package io.matriarch.core.failover;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.ReportChanges;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.WalPosition;
import java.util.Comparator;
import java.util.Optional;

/**
 * The timeline that an async primary has written. If no agent reported its promotion, the journal names the timeline before. The replaced
 * primary may have continued that one, so a position on it does not show how much of its successor's WAL a standby has.
 */
final class PrimaryTimeline {

    private PrimaryTimeline() {}

    /** {@code leader} with the timeline against which candidates are judged. */
    static Leadership applyTo(Leadership leader, ClusterState state, Observations observed) {
        if (state.isQuorum() || state.isStandby() || state.spentTimeline().isEmpty()) {
            return leader;
        }
        var node = observed.node(leader.instance());
        return node.postgres()
                .filter(_ -> !node.isOfAnotherSystem(state))
                .flatMap(PostgresReport::timeline)
                // The last report over a lost connection may be from before the promotion.
                .filter(own -> isLater(own, leader) || node.currentReport().isPresent())
                .or(() -> isPromotionUnreported(leader) ? inferred(leader, state, observed) : Optional.empty())
                .filter(timeline -> isLater(timeline, leader))
                .map(timeline -> leader.withTimeline(timeline))
                .orElse(leader);
    }

    /** If the promotion had been reported, the spent timeline number would be recorded as the primary's. */
    private static boolean isPromotionUnreported(Leadership leader) {
        return leader.unfinished().orElse(null) instanceof LeadershipChange.Failover failover
                && !failover.from().equals(Optional.of(failover.to()));
    }

    /** The timeline of a standby that has followed it; or the reserved one, if a standby has gone past the switch point without it. */
    private static Optional<Timeline> inferred(Leadership leader, ClusterState state, Observations observed) {
        var ends = state.instances().keySet().stream()
                .filter(id -> !id.equals(leader.instance()))
                .map(observed::node)
                .filter(node -> node.isRunningStandby() && !node.isOfAnotherSystem(state))
                .flatMap(node -> node.postgres().flatMap(ReportChanges::endOf).stream())
                .toList();
        var hasDiverged = leader.begins()
                .filter(fork -> ends.stream().anyMatch(end -> !fork.isAtLeast(end.lsn())))
                .isPresent();
        return ends.stream()
                .map(WalPosition::timeline)
                .filter(timeline -> isLater(timeline, leader))
                .max(Comparator.naturalOrder())
                .or(() -> state.spentTimeline().filter(_ -> hasDiverged));
    }

    private static boolean isLater(Timeline timeline, Leadership leader) {
        return timeline.compareTo(leader.timeline()) > 0;
    }
}
