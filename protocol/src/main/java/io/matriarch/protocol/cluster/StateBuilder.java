package io.matriarch.protocol.cluster;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.catalog.CatalogState;
import io.matriarch.protocol.internal.discard.GivenUp;
import io.matriarch.protocol.internal.drain.Termination;
import io.matriarch.protocol.internal.etcd.EtcdMove;
import io.matriarch.protocol.internal.site.SiteSwitch;
import io.matriarch.protocol.internal.slot.ConsumerFinding;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.Schedule;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The next state, part by part; lives only while one event is applied. */
final class StateBuilder {

    private final ClusterName name;
    private Lifecycle lifecycle;
    private ClusterSettings settings;
    private final TreeMap<InstanceId, InstanceState> instances;
    private Epoch epoch;
    private Optional<Leadership> leader;
    private Optional<LeadershipChange> change;
    private Optional<Suspicion> suspicion;
    private Optional<Standstill> standstill;
    private boolean paused;
    private Optional<Boolean> handsOff;
    private Optional<SystemIdentifier> system;
    private Optional<SystemIdentifier> former;
    private Optional<Removal> removal;
    private StandbySet standbys;
    private Optional<Rollout> rollout;
    private final List<Schedule> schedules;
    private Optional<MajorUpgrade> majorUpgrade;
    private Optional<SiteSwitch> siteSwitch;
    private Optional<EtcdMove> etcdMove;
    private Optional<List<Termination>> terminations;
    private Optional<CatalogState> catalog;
    private Optional<List<ConsumerFinding>> consumers;
    private Optional<SortedMap<InstanceId, Long>> incarnations;
    private Optional<UpstreamSpec> upstream;
    private Optional<Timeline> spentTimeline;
    private Optional<Adoption> adoption;
    private Optional<Handover> handover;
    private Optional<LogPosition> imported;
    private Optional<PasswordRotation> rotation;
    private Optional<GivenUp> givenUp;

    StateBuilder(ClusterState from) {
        name = from.name();
        lifecycle = from.lifecycle();
        settings = from.settings();
        instances = new TreeMap<>(from.instances());
        epoch = from.epoch();
        leader = from.leader();
        change = from.change();
        suspicion = from.suspicion();
        standstill = from.standstill();
        paused = from.paused();
        handsOff = from.handsOff();
        system = from.system();
        former = from.former();
        removal = from.removal();
        standbys = from.standbys();
        rollout = from.rollout();
        schedules = new ArrayList<>(from.scheduled());
        majorUpgrade = from.majorUpgrade();
        siteSwitch = from.siteSwitch();
        etcdMove = from.etcdMove();
        terminations = from.terminations();
        catalog = from.catalog();
        consumers = from.consumers();
        incarnations = from.incarnations();
        upstream = from.upstream();
        spentTimeline = from.spentTimeline();
        adoption = from.adoption();
        handover = from.handover();
        imported = from.imported();
        rotation = from.rotation();
        givenUp = from.givenUp();
    }

    StateBuilder givenUp(Optional<GivenUp> next) {
        givenUp = next;
        return this;
    }

    /** The finding takes the place of those of the same slot or of another timeline. */
    StateBuilder consumer(ConsumerFinding finding) {
        var others = consumers.orElse(List.of()).stream()
                .filter(old ->
                        old.timeline().equals(finding.timeline()) && !old.slot().equals(finding.slot()));
        consumers = Optional.of(Stream.concat(others, Stream.of(finding)).toList());
        return this;
    }

    StateBuilder incarnations(Optional<SortedMap<InstanceId, Long>> next) {
        incarnations = next;
        return this;
    }

    StateBuilder retire(Optional<Boolean> retires, Collection<InstanceId> names) {
        var next = new TreeMap<>(incarnations.orElseGet(TreeMap::new));
        names.stream()
                .filter(name -> retires.orElse(false) && instances.containsKey(name))
                .forEach(name -> next.merge(name, 1L, Long::sum));
        return incarnations(next.isEmpty() ? Optional.empty() : Optional.of(next));
    }

    StateBuilder lifecycle(Lifecycle next) {
        lifecycle = next;
        return this;
    }

    StateBuilder settings(ClusterSettings next) {
        settings = next;
        return this;
    }

    StateBuilder put(InstanceState instance) {
        instances.put(instance.id(), instance);
        return this;
    }

    StateBuilder drop(InstanceId instance) {
        instances.remove(instance);
        return this;
    }

    StateBuilder with(InstanceId instance, UnaryOperator<InstanceState> how) {
        instances.computeIfPresent(instance, (id, state) -> how.apply(state));
        return this;
    }

    StateBuilder epoch(Epoch next) {
        epoch = epoch.isBefore(next) ? next : epoch;
        return this;
    }

    StateBuilder leader(Leadership next) {
        leader = Optional.of(next);
        return this;
    }

    StateBuilder begin(LeadershipChange next) {
        change = Optional.of(next);
        return moveOn().epoch(next.epoch());
    }

    StateBuilder endChange() {
        change = Optional.empty();
        return this;
    }

    StateBuilder suspect(Suspicion next) {
        suspicion = Optional.of(next);
        return this;
    }

    StateBuilder restartOrdered() {
        suspicion = suspicion.map(Suspicion::afterRestart);
        return this;
    }

    StateBuilder trust() {
        suspicion = Optional.empty();
        standstill = Optional.empty();
        return this;
    }

    StateBuilder leadsOn(Optional<Timeline> timeline) {
        leader = leader.map(l -> l.withTimeline(timeline.orElse(l.timeline())));
        return this;
    }

    StateBuilder unfinished(Optional<LeadershipChange> failover) {
        leader = leader.map(l -> l.withUnfinished(failover));
        return this;
    }

    StateBuilder triedInVain(InstanceId candidate) {
        suspicion = suspicion.map(s -> s.afterTrying(candidate));
        return this;
    }

    StateBuilder mayTry(InstanceId candidate) {
        suspicion = suspicion.map(s -> s.beforeTrying(candidate));
        return this;
    }

    StateBuilder standstill(Standstill next) {
        standstill = Optional.of(next);
        suspicion = suspicion.map(s -> s.afterStandstill(next));
        return this;
    }

    StateBuilder moveOn() {
        standstill = Optional.empty();
        suspicion = suspicion.map(Suspicion::afterMovingOn);
        return this;
    }

    StateBuilder handsOff(boolean next) {
        handsOff = Optional.of(next).filter(on -> on);
        return this;
    }

    StateBuilder paused(boolean next) {
        paused = next;
        return this;
    }

    StateBuilder system(SystemIdentifier next) {
        system = Optional.of(next);
        return this;
    }

    StateBuilder former(Optional<SystemIdentifier> next) {
        former = next;
        return this;
    }

    StateBuilder standbys(StandbySet next) {
        standbys = next;
        return this;
    }

    StateBuilder removal(Removal next) {
        removal = Optional.of(next);
        return this;
    }

    StateBuilder begin(Rollout next) {
        rollout = Optional.of(next);
        return this;
    }

    StateBuilder majorUpgrade(Optional<MajorUpgrade> next) {
        majorUpgrade = next;
        return this;
    }

    StateBuilder siteSwitch(Optional<SiteSwitch> next) {
        siteSwitch = next;
        return this;
    }

    StateBuilder terminations(List<Termination> next) {
        terminations = Optional.of(next);
        return this;
    }

    StateBuilder etcdMove(Optional<EtcdMove> move) {
        etcdMove = move;
        return this;
    }

    StateBuilder catalog(UnaryOperator<CatalogState> step) {
        catalog = Optional.of(step.apply(catalog.orElse(CatalogState.NONE)))
                .filter(next -> !next.equals(CatalogState.NONE));
        return this;
    }

    StateBuilder endRollout() {
        rollout = Optional.empty();
        return this;
    }

    /** What happens counts for the rollout under way, if there is one. */
    StateBuilder rollout(UnaryOperator<Rollout> step) {
        rollout = rollout.map(step);
        return this;
    }

    StateBuilder schedule(Schedule next) {
        unschedule(next.id());
        schedules.add(next);
        schedules.sort(Comparator.comparing(Schedule::due));
        return this;
    }

    StateBuilder unschedule(OperationId id) {
        schedules.removeIf(schedule -> schedule.id().equals(id));
        return this;
    }

    StateBuilder unscheduleAll() {
        schedules.clear();
        return this;
    }

    StateBuilder upstream(Optional<UpstreamSpec> next) {
        upstream = next;
        return this;
    }

    StateBuilder spentTimeline(Optional<Timeline> next) {
        spentTimeline = next;
        return this;
    }

    StateBuilder adoption(Optional<Adoption> next) {
        adoption = next;
        return this;
    }

    StateBuilder handover(Optional<Handover> next) {
        handover = next;
        return this;
    }

    StateBuilder imported(LogPosition next) {
        imported = Optional.of(next);
        return this;
    }

    StateBuilder rotation(Optional<PasswordRotation> next) {
        rotation = next;
        return this;
    }

    ClusterState build() {
        return new ClusterState(
                name,
                lifecycle,
                settings,
                instances,
                epoch,
                leader,
                change,
                suspicion,
                standstill,
                paused,
                system,
                former,
                removal,
                standbys,
                rollout,
                upstream,
                spentTimeline,
                handsOff,
                adoption,
                imported,
                rotation,
                Optional.of(schedules),
                handover,
                majorUpgrade,
                siteSwitch,
                givenUp,
                catalog,
                etcdMove,
                terminations,
                consumers,
                incarnations);
    }
}
