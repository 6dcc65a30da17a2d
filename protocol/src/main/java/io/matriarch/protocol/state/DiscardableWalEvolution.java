package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.ForcedAdoption;
import io.matriarch.protocol.wal.FoundHistory;
import java.util.List;
import java.util.Optional;

/**
 * Which WAL each decision gives up (ADR 49). It follows from the events alone, so journals of earlier releases and deciding agents have it too.
 *
 * @param next what {@code event} has made of {@code before} otherwise
 */
record DiscardableWalEvolution(ClusterState before, ClusterEvent event, ClusterState next) {

    /** An open range without a timeline in it. By an open range the failover policy knows that a promotion has not succeeded yet. */
    private static final DiscardableWal.Range AWAITS_PROMOTION =
            new DiscardableWal.Range(DiscardableWal.OPEN, DiscardableWal.OPEN, Lsn.ZERO);

    ClusterState evolve() {
        var givenUp = next.system()
                .map(system -> found().or(before::givenUp)
                        .filter(known -> known.system().equals(system))
                        .orElseGet(() -> DiscardableWal.nothing(system)))
                .map(known -> unlessWritten(withAbortedCandidate(decided(known))))
                // A cluster that is removed with its data kept may be adopted again.
                .or(() -> before.givenUp().filter(_ -> !(event instanceof BootstrapStarted)))
                .filter(known -> !known.ranges().isEmpty());
        return givenUp.equals(next.givenUp()) ? next : next.withGivenUp(givenUp);
    }

    private Optional<DiscardableWal> found() {
        return event instanceof ClusterAdopted adopted
                ? adopted.history().flatMap(FoundHistory::givenUp)
                : Optional.empty();
    }

    private DiscardableWal decided(DiscardableWal known) {
        if (next.isStandby()) {
            return next.leader().map(leader -> asStandbyCluster(known, leader)).orElse(known);
        }
        if (before.leader().isEmpty() || event instanceof ClusterAdopted) {
            return known.withoutOpenRanges();
        }
        var leader = before.leader().get();
        if (before.isStandby()) {
            return known;
        }
        if (event instanceof FailoverStarted started) {
            return byFailover(known, leader, started);
        }
        if (event instanceof SwitchoverLeaderStopped stopped) {
            return known.withTail(leader.timeline(), stopped.endOfWal());
        }
        if (event instanceof MajorUpgradeAdvanced advanced && advanced.primary().isPresent()) {
            return known.withTimelines(1, advanced.primary().get().timeline().value() - 1);
        }
        return known;
    }

    /** It holds an open range from the first timeline that it has followed, for its promotion. Assignments leave that out until then. */
    private DiscardableWal asStandbyCluster(DiscardableWal known, Leadership leader) {
        var timeline = leader.timeline().value();
        if (event instanceof SiteSwitchAdvanced advanced && advanced.step().phase() == SiteSwitch.Phase.REJOINING) {
            return known.withoutOpenRanges()
                    .withHistoryUpTo(
                            timeline,
                            before.spentTimeline().orElse(leader.timeline()).value())
                    .withTimelines(timeline, DiscardableWal.OPEN);
        }
        if (before.isStandby() && before.leader().isPresent() && !(event instanceof ClusterAdopted)) {
            var followsEarlierTimeline =
                    timeline < before.leader().get().timeline().value();
            return followsEarlierTimeline && !known.ranges().contains(AWAITS_PROMOTION)
                    ? known.withTimelines(timeline, DiscardableWal.OPEN)
                    : known;
        }
        // Outside a pair of sites, what it gave up in an earlier life may be the very timeline that its upstream
        // writes.
        var own = SiteRecord.of(next.settings()).generation() == 0
                ? DiscardableWal.nothing(known.system())
                : known.withoutOpenRanges();
        if (event instanceof ClusterAdopted adopted) {
            // A member that was left out may have written any timeline number that the upstream uses.
            return own.withTimelines(
                    ForcedAdoption.mayPrecede(adopted.epoch()) ? AWAITS_PROMOTION.first() : timeline,
                    DiscardableWal.OPEN);
        }
        // The numbers that this site has skipped may be those of such a member. The other site takes later ones.
        return own.withTimelines(
                before.spentTimeline().map(spent -> spent.value() + 1).orElse(timeline), DiscardableWal.OPEN);
    }

    /** A failover gives up what follows the candidate's position. Where that is not on the primary's timeline, it gives up all that the candidate lacks. */
    private DiscardableWal byFailover(DiscardableWal known, Leadership leader, FailoverStarted started) {
        var isUnbounded = started.restored().isPresent() || acceptsAnyLoss(started);
        if (started.to().equals(leader.instance()) && !isUnbounded) {
            return started.shared()
                    .map(wal -> known.withTail(wal.timeline(), wal.end()))
                    .orElse(known);
        }
        return next.change()
                .flatMap(LeadershipChange::inherited)
                .filter(_ -> !isUnbounded)
                .map(position -> known.withTail(leader.timeline(), position))
                .orElseGet(() -> known.withHistoryUpTo(
                        leader.timeline().value(), leader.timeline().value()));
    }

    private static boolean acceptsAnyLoss(FailoverStarted started) {
        return started.possibleLoss()
                        .filter(loss -> loss.atMostBytes().isEmpty())
                        .isPresent()
                && isForced(started.evidence());
    }

    private static boolean isForced(List<Evidence> evidence) {
        return evidence.stream()
                .anyMatch(fact -> fact instanceof Evidence.OrderedByOperator(var force, var _) && force);
    }

    /**
     * A candidate may have been promoted on its reserved timeline although its attempt was aborted. One that has won without reporting that timeline
     * may be replaced before it does.
     */
    private DiscardableWal withAbortedCandidate(DiscardableWal known) {
        return TimelineNumbers.reserved(before)
                .filter(reserved -> next.spentTimeline()
                        .filter(spent -> spent.compareTo(reserved) >= 0)
                        .isPresent())
                .filter(_ ->
                        hasChangeEnded() && next.lifecycle() == Lifecycle.MANAGED && !(event instanceof ClusterAdopted))
                .map(reserved -> known.withTimelines(reserved.value(), reserved.value()))
                .orElse(known);
    }

    /** What was given up of the timeline that the primary writes is withdrawn. A restore may take the number of one that it has given up. */
    private DiscardableWal unlessWritten(DiscardableWal known) {
        if (next.leader().isEmpty() || next.isStandby() || next.change().isPresent() || hasRestored()) {
            return known;
        }
        var leader = next.leader().get();
        var hasNewTimeline = !before.leader().map(Leadership::timeline).equals(Optional.of(leader.timeline()));
        // Until its promotion is reported, the journal names the predecessor's timeline as that of a new primary.
        var wasFencing = before.change().orElse(null) instanceof LeadershipChange.Revocation;
        var goesOn = hasChangeEnded() && !wasFencing && before.isLedBy(leader.instance()) && !awaitsPromotion(known);
        return hasNewTimeline || goesOn || event instanceof ClusterAdopted ? known.writing(leader.timeline()) : known;
    }

    private static boolean awaitsPromotion(DiscardableWal known) {
        return !known.equals(known.withoutOpenRanges());
    }

    private boolean hasChangeEnded() {
        return before.change().isPresent()
                && !before.change()
                        .map(LeadershipChange::epoch)
                        .equals(next.change().map(LeadershipChange::epoch));
    }

    private boolean hasCandidateWon() {
        return before.change().map(LeadershipChange::epoch).equals(next.leader().map(Leadership::epoch));
    }

    private boolean hasRestored() {
        return before.change().orElse(null) instanceof LeadershipChange.Failover failover
                && failover.restored().isPresent()
                && hasCandidateWon();
    }
}
