package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LeadershipChange;
import java.util.Optional;

/**
 * Gives each promotion a timeline number of its own (ADR 23). A change of primary reserves the number after all that
 * may be in use, and spends it however it ends: a candidate may have been promoted without reporting its timeline.
 */
public final class TimelineNumbers {

    private TimelineNumbers() {}

    /** The number for the candidate of the change under way; empty while no candidate is told to be promoted. */
    public static Optional<Timeline> reserved(ClusterState state) {
        return state.change()
                .filter(change -> state.leader().isPresent() && !state.isStandby() && mayPromote(change))
                .map(_ -> new Timeline(highest(state) + 1));
    }

    private static boolean mayPromote(LeadershipChange change) {
        return switch (change) {
            case LeadershipChange.Failover _ -> true;
            case LeadershipChange.Switchover switchover ->
                switchover.stoppedAt().isPresent();
            case LeadershipChange.Bootstrap _, LeadershipChange.Revocation _ -> false;
        };
    }

    /** {@code next}, which {@code event} has made of {@code before}, with the numbers that are spent by then. */
    static ClusterState after(ClusterState before, ClusterEvent event, ClusterState next) {
        if (next.leader().isEmpty() || event instanceof ClusterAdopted) {
            return next;
        }
        var highest = highest(before) + (spendsANumber(before, next) ? 1 : 0);
        if (event instanceof FailoverStarted started && !next.isStandby()) {
            highest = withReported(started, highest, highest - ofLeader(before));
        }
        if (event instanceof SiteRoleChanged changed) {
            highest = Math.max(
                    highest, changed.spentTimeline().map(Timeline::value).orElse(0));
        }
        var spent = highest > ofLeader(next) ? Optional.of(new Timeline(highest)) : Optional.<Timeline>empty();
        return spent.equals(next.spentTimeline())
                ? next
                : next.toBuilder().spentTimeline(spent).build();
    }

    private static boolean spendsANumber(ClusterState before, ClusterState next) {
        return reserved(before).isPresent()
                && !before.change()
                        .map(LeadershipChange::epoch)
                        .equals(next.change().map(LeadershipChange::epoch))
                && !leadsOnAsPrimary(before, next);
    }

    /**
     * A suspected primary for which no other candidate was tried has not become a standby, so it needs no promotion to
     * continue.
     */
    private static boolean leadsOnAsPrimary(ClusterState before, ClusterState next) {
        return before.suspicion().isPresent()
                && before.spentTimeline().isEmpty()
                && before.change()
                        .filter(change -> change instanceof LeadershipChange.Failover failover
                                && before.isLedBy(failover.to())
                                && next.isLedBy(failover.to()))
                        .isPresent();
    }

    /**
     * A server may be on a timeline that the journal does not know: after a promotion by hand, or of an upstream. Aborted candidates that
     * knew it have counted on from there.
     */
    private static int withReported(FailoverStarted started, int highest, int aborted) {
        var reported = started.candidates().stream()
                .flatMap(verdict -> verdict.timeline().stream())
                .mapToInt(Timeline::value)
                .max()
                .orElse(0);
        return reported > highest ? reported + aborted : highest;
    }

    private static int highest(ClusterState state) {
        return Math.max(
                ofLeader(state), state.spentTimeline().map(Timeline::value).orElse(0));
    }

    private static int ofLeader(ClusterState state) {
        return state.leader().map(leader -> leader.timeline().value()).orElse(0);
    }
}
