package io.matriarch.core.cluster;

import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.leadership.CandidateReplay;
import io.matriarch.core.leadership.Promotion;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.upgrade.UpgradeOrders;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Quorum;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.DeadlineWaiver;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.state.TimelineNumbers;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.RecordedHistory;
import java.util.List;
import java.util.Optional;

/**
 * The role of every instance, derived from the state alone. So a restarted orchestrator gives the same assignments, and
 * an unfinished change continues where it was.
 */
public final class Assignments {

    private final ClusterState state;

    private Assignments(ClusterState state) {
        this.state = state;
    }

    /** The assignment of {@code instance}; empty while it waits for the first primary, or the journal is outdated. */
    public static Optional<Assignment> of(ClusterState state, InstanceId instance) {
        return new Assignments(state).of(instance);
    }

    private Optional<Assignment> of(InstanceId id) {
        if (state.isOutdated()) {
            return Optional.empty();
        }
        if (isLeaving(id)) {
            return Optional.of(new Assignment.Rest(state.epoch()));
        }
        if (state.isOfflineForSiteSwitch() && state.isLedBy(id)) {
            var pair = SitePair.of(state.settings()).orElseThrow();
            return Optional.of(new Assignment.Follow(
                            state.epoch(), SitePair.LINK, pair.hosts().getFirst(), pair.port(), false, state.system())
                    .inSwitchover());
        }
        if (state.isLedBy(id) && FailoverPolicy.followsAbortedPromotion(state)) {
            return Optional.empty();
        }
        var upgrading = UpgradeOrders.assignment(state, id);
        if (upgrading.isPresent()) {
            return upgrading;
        }
        return state.change()
                .map(change -> during(change, id))
                .orElseGet(() -> state.leader().map(leader -> withoutChange(leader, id)));
    }

    private boolean isLeaving(InstanceId id) {
        return state.lifecycle() == Lifecycle.LEAVING
                || state.instance(id)
                        .flatMap(instance -> instance.task())
                        .filter(task -> task.kind().removes())
                        .isPresent();
    }

    private Assignment withoutChange(Leadership leader, InstanceId id) {
        if (leader.instance().equals(id)) {
            return lead(
                            leader.epoch(),
                            false,
                            Optional.empty(),
                            new Quorum(state.standbys(), Optional.empty(), Optional.empty(), maintainsSetInPause()),
                            primaryTimelines())
                    .withWaiver(DeadlineWaiver.of(state));
        }
        var plainly = follow(leader.epoch(), leader.instance(), true).withHistory(Optional.of(history(leader, id)));
        var relayed = CascadingReplication.upstreamOf(state, id)
                .or(() -> state.instance(leader.instance()).filter(_ -> state.isStandby()))
                .map(relay -> plainly.streamingFrom(relay(relay)))
                .orElse(plainly);
        return CascadingReplication.cloneSourceFor(state, id)
                .map(source -> relayed.cloningFrom(relay(source)))
                .orElse(relayed);
    }

    /** During {@code adopt} and {@code release}, Patroni manages the synchronous set. */
    private Optional<Boolean> maintainsSetInPause() {
        return state.handsOff()
                .filter(_ -> state.handover().isEmpty()
                        && !SyncPolicy.of(state.settings()).strict());
    }

    private RecordedHistory history(Leadership leader, InstanceId id) {
        if (state.isStandby()) {
            return RecordedHistory.ofStandbyCluster(discardedWal());
        }
        var replaced = state.instance(id)
                .flatMap(instance -> instance.integrityOrNone().outdatedSystem())
                .filter(system -> !state.system().equals(Optional.of(system)));
        return new RecordedHistory(leader.timeline(), leader.begins(), replaced, discardedWal(), Optional.empty());
    }

    private Optional<DiscardableWal> discardedWal() {
        return state.givenUp()
                .map(known -> state.isStandby() ? known.withoutOpenRanges() : known)
                .or(() -> state.system().map(DiscardableWal::nothing));
    }

    /** A major upgrade records its primary's timeline before that is promoted, and stays in the state until it has been. */
    private Optional<RecordedHistory> primaryTimelines() {
        return state.leader()
                .filter(leader -> leader.timeline().value() == 1
                        || leader.begins().isPresent()
                        || state.majorUpgrade().isEmpty())
                .map(leader -> mayLackRecordedTimeline(leader)
                        ? new Leadership(
                                leader.instance(),
                                leader.epoch(),
                                new Timeline(leader.timeline().value() - 1),
                                leader.since(),
                                leader.begins())
                        : leader)
                .map(leader -> history(leader, leader.instance()));
    }

    /** A promotion that was not reported is recorded with the predecessor's timeline, which a candidate without a switch point had not reached. */
    private boolean mayLackRecordedTimeline(Leadership leader) {
        return leader.unfinished().orElse(null) instanceof LeadershipChange.Failover failover
                && !failover.from().equals(Optional.of(failover.to()))
                && failover.restored().isEmpty()
                && failover.upstream().isEmpty()
                && leader.timeline().value() > 1
                && state.spentTimeline().isPresent()
                && leader.begins().isEmpty();
    }

    private static Assignment.Relay relay(InstanceState standby) {
        return new Assignment.Relay(standby.id(), standby.spec().address());
    }

    private Optional<Assignment> during(LeadershipChange change, InstanceId id) {
        return switch (change) {
            case LeadershipChange.Bootstrap b ->
                b.to().equals(id)
                        ? Optional.of(lead(
                                b.epoch(),
                                true,
                                Optional.empty(),
                                new Quorum(StandbySet.NONE, Optional.empty()),
                                Optional.empty()))
                        : Optional.empty();
            case LeadershipChange.Revocation r -> Optional.of(new Assignment.Detach(r.epoch()));
            case LeadershipChange.Failover f ->
                Optional.of(
                        f.to().equals(id)
                                ? lead(
                                                f.epoch(),
                                                false,
                                                CandidateReplay.required(state, f),
                                                quorum(state.standbys(), f.revokedAt(), f.shared()),
                                                primaryTimelines()
                                                        .filter(_ -> state.isLedBy(id)
                                                                && f.restored().isEmpty()
                                                                && f.shared().isEmpty()))
                                        .withRestored(f.restored().map(_ -> f.operation()))
                                        .withStandbyEpoch(Promotion.replacedEpoch(state, f))
                                : isThoughtLost(f, id)
                                        ? follow(f.epoch(), f.to(), false).forSuspectedPrimary()
                                        : follow(f.epoch(), f.to(), false).withSharedWal(f.shared()));
            case LeadershipChange.Switchover s -> Optional.of(duringSwitchover(s, id));
        };
    }

    /** Whether it is the old primary or an aborted candidate, either of which may be acknowledging writes when the assignment arrives. */
    private boolean isThoughtLost(LeadershipChange.Failover change, InstanceId id) {
        return state.suspicion().isPresent()
                && change.revokedAt().isEmpty()
                && change.restored().isEmpty()
                && (state.isLedBy(id) || state.suspicion().get().triedInVain().contains(id));
    }

    /**
     * No assignment changes before the old primary has written its checkpoint. Then all members accept the epoch, and
     * stream from the old primary until it has stopped. After that they may stream from the successor without a
     * compatibility check, which would take its time while clients wait.
     */
    private Assignment duringSwitchover(LeadershipChange.Switchover change, InstanceId id) {
        if (change.isBeingPrepared()) {
            return withoutChange(state.leader().orElseThrow(), id);
        }
        var next = follow(change.epoch(), change.to(), false).inSwitchover();
        if (id.equals(change.from())) {
            return next;
        }
        if (change.stoppedAt().isEmpty()) {
            var old = follow(change.epoch(), change.from(), false);
            return id.equals(change.to()) ? old.asSuccessor() : old;
        }
        var end = change.stoppedAt().get().endOfWal();
        var allWalUpTo = allWalUpTo(end);
        return id.equals(change.to())
                ? lead(
                        change.epoch(),
                        false,
                        Optional.of(end),
                        quorum(
                                Zones.of(state).afterSwitchover(change.from(), change.to()),
                                Optional.empty(),
                                allWalUpTo),
                        Optional.empty())
                : next.withSharedWal(allWalUpTo);
    }

    /** All WAL of the old primary, which that one also has itself. */
    private Optional<SharedWal> allWalUpTo(Lsn end) {
        return state.leader().map(old -> new SharedWal(old.epoch(), old.timeline(), end).with(List.of(old.instance())));
    }

    private static Quorum quorum(StandbySet standbys, Optional<Long> revokedAt, Optional<SharedWal> shared) {
        return new Quorum(standbys, revokedAt, shared.flatMap(wal -> wal.heldBy(standbys)), Optional.empty());
    }

    private Assignment.Lead lead(
            Epoch epoch,
            boolean mayInitialize,
            Optional<Lsn> notBefore,
            Quorum quorum,
            Optional<RecordedHistory> history) {
        var token = state.siteSwitchIn(SiteSwitch.Phase.PROMOTING).flatMap(SiteSwitch::token);
        return new Assignment.Lead(
                        epoch,
                        mayInitialize,
                        state.system(),
                        token.map(issued -> issued.end().max(notBefore.orElse(Lsn.ZERO)))
                                .or(() -> notBefore),
                        Optional.of(quorum).filter(_ -> state.isQuorum()))
                .with()
                .upstream(state.upstream())
                .timeline(leastTimeline())
                .build()
                .withHistory(
                        state.isStandby() ? Optional.of(RecordedHistory.ofStandbyCluster(discardedWal())) : history)
                .withSite(state.settings().declared(NamedSetting.SITE_RECORD).flatMap(SiteRecord::parse));
    }

    /**
     * A promotion takes at least timeline 2. A primary whose promotion was not reported may still have to take the
     * number that was reserved for it.
     */
    private Optional<Timeline> leastTimeline() {
        return TimelineNumbers.reserved(state)
                .or(() -> state.spentTimeline().filter(_ -> !state.isStandby()))
                .filter(timeline -> timeline.value() > 2);
    }

    private Assignment.Follow follow(Epoch epoch, InstanceId leader, boolean ready) {
        var address = state.instance(leader).orElseThrow().spec().address();
        return new Assignment.Follow(epoch, leader, address, state.settings().port(), ready, state.system())
                .withQuorum(state.isQuorum());
    }
}
