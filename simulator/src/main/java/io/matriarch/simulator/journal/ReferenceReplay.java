package io.matriarch.simulator.journal;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.DeclaredZones;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A second implementation of the journal's replay. A bug in the product's would affect live and replayed state alike.
 */
final class ReferenceReplay {

    private Optional<InstanceId> leader = Optional.empty();
    private Optional<Timeline> timeline = Optional.empty();
    private Epoch epoch = Epoch.NONE;
    private Epoch highest = Epoch.NONE;
    private boolean paused;
    private boolean quorum;
    private String crossZoneSync = "off";
    private final SortedMap<InstanceId, InstanceSpec> declared = new TreeMap<>();

    /** The change of leader under way. */
    private Optional<OperationId> change = Optional.empty();

    private Optional<OperationId> promoted = Optional.empty();

    /** The WAL position at which the primary took over, and that at which the next one will. */
    private Optional<Lsn> begins = Optional.empty();

    private Optional<Lsn> inherits = Optional.empty();

    private boolean othersLackItsData;
    private boolean suspected;
    private final List<InstanceId> triedInVain = new ArrayList<>();
    private StandbySet counted = StandbySet.NONE;
    private ClusterSettings settings = ClusterSettings.defaults();
    private final SortedMap<InstanceId, Membership> members = new TreeMap<>();

    void on(ClusterEvent event) {
        switch (event) {
            case ClusterRegistered e -> {
                forget();
                settings = e.settings();
                quorum = e.settings().rpoBytes() == 0;
                crossZoneSync = DeclaredZones.sync(e.settings());
            }
            case ClusterReconfigured e -> {
                var wasAlone = quorum && Declared.mayCommitAlone(settings) && counted.isEmpty();
                settings = e.settings();
                if (wasAlone && !Declared.mayCommitAlone(settings)) {
                    counted = allStandbys();
                }
                crossZoneSync = DeclaredZones.sync(e.settings());
                quorum = e.settings().rpoBytes() == 0;
                counted = quorum ? counted : StandbySet.NONE;
            }
            case ClusterAdopted e -> {
                inherits = Optional.empty();
                lead(e.leader(), e.epoch(), e.timeline());
                e.replicas().forEach(id -> members.put(id, Membership.JOINED));
                highest = e.highestEpoch();
                paused = e.paused();
                counted = e.standbys();
            }
            case MajorUpgradeAdvanced e -> {
                highest = e.epoch();
                e.primary().ifPresent(primary -> {
                    inherits = Optional.empty();
                    othersLackItsData = e.phase().isOffline();
                    lead(primary.instance(), e.epoch(), primary.timeline());
                });
            }
            case ClusterPaused _ -> paused = true;
            case ClusterResumed _ -> paused = false;
            case InstanceRemoved e -> members.remove(e.instance());
            case InstanceAdded e -> {
                members.put(e.instance().id(), Membership.EXPECTED);
                declared.put(e.instance().id(), e.instance());
            }
            case InstanceJoined e -> members.put(e.instance(), Membership.JOINED);
            case InstanceLost e -> members.put(e.instance(), Membership.LOST);
            case LeaderSuspected _ -> {
                suspected = true;
                triedInVain.clear();
            }
            case LeaderRecovered e -> {
                trust();
                timeline = e.timeline().or(() -> timeline);
            }
            case StandbySetChosen e -> counted = e.standbys();
            default -> onChange(event);
        }
    }

    private void onChange(ClusterEvent event) {
        switch (event) {
            case BootstrapStarted e -> begin(e.operation(), e.epoch(), Optional.empty());
            case RevocationStarted e -> begin(e.operation(), e.epoch(), Optional.empty());
            case SwitchoverStarted e -> begin(e.operation(), e.epoch(), Optional.empty());
            case PromotionStarted e -> begin(e.operation(), e.epoch(), Optional.empty());
            case FailoverStarted e -> {
                begin(e.operation(), e.epoch(), leader.equals(Optional.of(e.to())) ? begins : known(e));
                counted = e.standbys().orElse(StandbySet.NONE);
                if (e.restored().isPresent()) {
                    inherits = Optional.empty();
                    othersLackItsData = true;
                }
            }
            case SwitchoverLeaderStopped e -> inherits = Optional.of(e.endOfWal());
            case RevocationAbandoned e -> {
                leader.filter(_ -> isUnderWay(e.operation())).ifPresent(triedInVain::remove);
                end(e.operation());
            }
            case FailoverAbandoned e -> {
                if (suspected && isUnderWay(e.operation())) {
                    triedInVain.remove(e.candidate());
                    triedInVain.add(e.candidate());
                }
                end(e.operation());
            }
            case SwitchoverAbandoned e -> end(e.operation());
            case ClusterRemovalStarted _ -> {
                change = Optional.empty();
                trust();
            }
            case BootstrapCompleted e -> lead(e.leader(), e.epoch(), e.timeline());
            case LeaderPromoted e -> {
                promoted = Optional.of(e.operation());
                lead(e.leader(), e.epoch(), e.timeline());
            }
            case FailoverCompleted e
            when !promoted.equals(Optional.of(e.operation())) -> lead(e.leader(), e.epoch(), e.timeline());
            case SwitchoverCompleted e -> {
                counted = quorum ? withTheOldLeader(e.leader()) : counted;
                lead(e.leader(), e.epoch(), e.timeline());
            }
            default -> {}
        }
    }

    private void begin(OperationId operation, Epoch of, Optional<Lsn> has) {
        change = Optional.of(operation);
        highest = of;
        inherits = has;
        othersLackItsData = false;
    }

    private boolean isUnderWay(OperationId operation) {
        return change.equals(Optional.of(operation));
    }

    private void end(OperationId operation) {
        change = change.filter(under -> !under.equals(operation));
    }

    /** Of a cluster that was released, only the last epoch stays. */
    private void forget() {
        leader = Optional.empty();
        timeline = Optional.empty();
        begins = Optional.empty();
        change = Optional.empty();
        epoch = Epoch.NONE;
        paused = false;
        counted = StandbySet.NONE;
        members.clear();
        trust();
    }

    private void trust() {
        suspected = false;
        triedInVain.clear();
    }

    private void lead(InstanceId next, Epoch of, Timeline on) {
        leader.filter(old -> !old.equals(next)).ifPresent(old -> members.put(old, Membership.LOST));
        if (othersLackItsData) {
            members.replaceAll((_, _) -> Membership.LOST);
            othersLackItsData = false;
        }
        members.put(next, Membership.JOINED);
        leader = Optional.of(next);
        epoch = of;
        timeline = Optional.of(on);
        begins = inherits;
        change = Optional.empty();
        trust();
    }

    /** The chosen candidate's position on the primary's timeline; unknown if it is on another. */
    private Optional<Lsn> known(FailoverStarted started) {
        for (var candidate : started.candidates()) {
            if (candidate.instance().equals(started.to())
                    && leader.isPresent()
                    && candidate.timeline().equals(timeline)) {
                return candidate.received();
            }
        }
        return Optional.empty();
    }

    private StandbySet withTheOldLeader(InstanceId next) {
        var others = new TreeSet<>(counted.standbys());
        leader.ifPresent(others::add);
        others.remove(next);
        if (!crossZoneSync.equals("off")) {
            others.removeIf(id -> zoneOf(id).equals(zoneOf(next)));
        }
        return quorumOf(others);
    }

    private StandbySet allStandbys() {
        var others = new TreeSet<>(declared.keySet());
        leader.ifPresent(others::remove);
        others.removeIf(id -> members.get(id) == Membership.EXPECTED
                || !Declared.mayBeSynchronous(Objects.requireNonNull(declared.get(id))));
        return quorumOf(others);
    }

    private StandbySet quorumOf(SortedSet<InstanceId> standbys) {
        return new StandbySet(
                Math.min(standbys.size(), Declared.nodeCount(settings).orElse((standbys.size() + 1) / 2)), standbys);
    }

    private Optional<String> zoneOf(InstanceId id) {
        return Optional.ofNullable(declared.get(id)).flatMap(InstanceSpec::zone);
    }

    /** Whether a change of primary is in progress. */
    boolean isChanging() {
        return change.isPresent();
    }

    boolean isLeaderSuspected() {
        return suspected;
    }

    /** The first difference from {@code state}. */
    Optional<String> complaint(ClusterState state) {
        var leadership = state.leader();
        return differs("the leader", leadership.map(Leadership::instance), leader)
                .or(() -> differs("the leader's timeline", leadership.map(Leadership::timeline), timeline))
                .or(() -> differs(
                        "the leader's epoch", leadership.map(Leadership::epoch).orElse(Epoch.NONE), epoch))
                .or(() -> differs("the leader's starting WAL position", leadership.flatMap(Leadership::begins), begins))
                .or(() -> differs("the last epoch", state.epoch(), highest))
                .or(() -> differs("the pause flag", state.paused(), paused))
                .or(() -> differs(
                        "the leader change in progress", state.change().map(LeadershipChange::operation), change))
                .or(() -> differs("the suspicion flag", state.suspicion().isPresent(), suspected))
                .or(() -> differs("the list of failed candidates", tried(state), triedInVain))
                .or(() -> differs("the synchronous standby set", state.standbys(), counted))
                .or(() -> differs("the set of joined instances", memberships(state), members));
    }

    private static List<InstanceId> tried(ClusterState state) {
        return state.suspicion().map(Suspicion::triedInVain).orElse(List.of());
    }

    private static Map<InstanceId, Membership> memberships(ClusterState state) {
        var all = new TreeMap<InstanceId, Membership>();
        for (InstanceState instance : state.instances().values()) {
            all.put(instance.id(), instance.membership());
        }
        return all;
    }

    private static Optional<String> differs(String what, Object has, Object says) {
        return Objects.equals(has, says)
                ? Optional.empty()
                : Optional.of("%s is %s in the state, but %s according to the events".formatted(what, has, says));
    }
}
