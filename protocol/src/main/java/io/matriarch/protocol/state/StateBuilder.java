package io.matriarch.protocol.state;

import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.FailoverBlockedReason;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Applies the changes of one event to a state, one after the other. */
final class StateBuilder {
    private ClusterState state;

    StateBuilder(ClusterState from) {
        state = from;
    }

    ClusterState build() {
        return state;
    }

    private StateBuilder set(ClusterState next) {
        state = next;
        return this;
    }

    StateBuilder lifecycle(Lifecycle next) {
        return set(state.withLifecycle(next));
    }

    StateBuilder settings(ClusterSettings next) {
        return set(state.withSettings(next));
    }

    StateBuilder standbys(StandbySet next) {
        return set(state.withStandbys(next));
    }

    StateBuilder upstream(Optional<UpstreamSpec> next) {
        return set(state.withUpstream(next));
    }

    StateBuilder former(Optional<SystemIdentifier> next) {
        return set(state.withFormer(next));
    }

    StateBuilder adoption(Optional<JournalRecovery> next) {
        return set(state.withAdoption(next));
    }

    StateBuilder rotation(Optional<PasswordRotation> next) {
        return set(state.withRotation(next));
    }

    StateBuilder siteSwitch(Optional<SiteSwitch> next) {
        return set(state.withSiteSwitch(next));
    }

    StateBuilder etcdMove(Optional<EtcdMove> next) {
        return set(state.withEtcdMove(next));
    }

    StateBuilder spentTimeline(Optional<Timeline> next) {
        return set(state.withSpentTimeline(next));
    }

    StateBuilder incarnations(Optional<SortedMap<InstanceId, Long>> next) {
        return set(state.withIncarnations(next));
    }

    StateBuilder paused(boolean next) {
        return set(state.withPaused(next));
    }

    StateBuilder leader(Leadership next) {
        return set(state.withLeader(Optional.of(next)));
    }

    StateBuilder system(SystemIdentifier next) {
        return set(state.withSystem(Optional.of(next)));
    }

    StateBuilder removal(Removal next) {
        return set(state.withRemoval(Optional.of(next)));
    }

    StateBuilder handsOff(boolean next) {
        return set(state.withHandsOff(Optional.of(next).filter(on -> on)));
    }

    /** The epoch never decreases. */
    StateBuilder epoch(Epoch next) {
        return state.epoch().isBefore(next) ? set(state.withEpoch(next)) : this;
    }

    StateBuilder put(InstanceState instance) {
        return instances(all -> all.put(instance.id(), instance));
    }

    StateBuilder drop(InstanceId instance) {
        return instances(all -> all.remove(instance));
    }

    StateBuilder with(InstanceId instance, UnaryOperator<InstanceState> how) {
        return instances(all -> all.computeIfPresent(instance, (_, member) -> how.apply(member)));
    }

    private StateBuilder instances(Consumer<SortedMap<InstanceId, InstanceState>> edit) {
        var all = new TreeMap<>(state.instances());
        edit.accept(all);
        return set(state.withInstances(all));
    }

    StateBuilder retire(Optional<Boolean> retires, Collection<InstanceId> names) {
        var next = new TreeMap<>(state.incarnations().orElseGet(TreeMap::new));
        names.stream()
                .filter(name -> retires.orElse(false) && state.instances().containsKey(name))
                .forEach(name -> next.merge(name, 1L, Long::sum));
        return incarnations(next.isEmpty() ? Optional.empty() : Optional.of(next));
    }

    /** The finding replaces those of the same slot or of another timeline. */
    StateBuilder consumer(ConsumerFinding finding) {
        var others = state.consumers().orElse(List.of()).stream()
                .filter(old ->
                        old.timeline().equals(finding.timeline()) && !old.slot().equals(finding.slot()));
        return set(state.withConsumers(
                Optional.of(Stream.concat(others, Stream.of(finding)).toList())));
    }

    StateBuilder schedule(Schedule next) {
        var others =
                state.scheduled().stream().filter(schedule -> !schedule.id().equals(next.id()));
        return schedules(Stream.concat(others, Stream.of(next)).sorted(Comparator.comparing(Schedule::due)));
    }

    StateBuilder unschedule(OperationId id) {
        return schedules(
                state.scheduled().stream().filter(schedule -> !schedule.id().equals(id)));
    }

    StateBuilder unscheduleAll() {
        return schedules(Stream.empty());
    }

    private StateBuilder schedules(Stream<Schedule> all) {
        return set(state.withSchedules(Optional.of(all.toList())));
    }

    StateBuilder begin(LeadershipChange next) {
        return set(state.withChange(Optional.of(next))).clearBlockedReasons().epoch(next.epoch());
    }

    StateBuilder endChange() {
        return set(state.withChange(Optional.empty()));
    }

    StateBuilder primaryTimeline(Optional<Timeline> timeline) {
        return set(state.withLeader(
                state.leader().map(leader -> leader.withTimeline(timeline.orElse(leader.timeline())))));
    }

    StateBuilder unfinished(Optional<LeadershipChange> failover) {
        return set(state.withLeader(state.leader().map(leader -> leader.withUnfinished(failover))));
    }

    StateBuilder suspect(Suspicion next) {
        return set(state.withSuspicion(Optional.of(next)));
    }

    StateBuilder endSuspicion() {
        return set(state.with()
                .suspicion(Optional.empty())
                .standstill(Optional.empty())
                .build());
    }

    StateBuilder restartOrdered() {
        return suspicion(Suspicion::afterRestart);
    }

    StateBuilder promotionFailed(InstanceId candidate) {
        return suspicion(suspicion -> suspicion.withFailedCandidate(candidate));
    }

    StateBuilder allowRetry(InstanceId candidate) {
        return suspicion(suspicion -> suspicion.withoutFailedCandidate(candidate));
    }

    StateBuilder blocked(FailoverBlockedReason next) {
        return set(state.withStandstill(Optional.of(next))).suspicion(suspicion -> suspicion.afterBlocked(next));
    }

    StateBuilder clearBlockedReasons() {
        return set(state.withStandstill(Optional.empty())).suspicion(Suspicion::withoutBlockedReasons);
    }

    private StateBuilder suspicion(UnaryOperator<Suspicion> step) {
        return set(state.withSuspicion(state.suspicion().map(step)));
    }

    StateBuilder begin(Rollout next) {
        return set(state.withRollout(Optional.of(next)));
    }

    /** Changes the rollout in progress, if there is one. */
    StateBuilder rollout(UnaryOperator<Rollout> step) {
        return set(state.withRollout(state.rollout().map(step)));
    }

    StateBuilder endRollout() {
        return set(state.withRollout(Optional.empty()));
    }

    StateBuilder catalog(UnaryOperator<CatalogState> step) {
        return set(state.withCatalog(
                Optional.of(step.apply(CatalogState.of(state))).filter(next -> !next.equals(CatalogState.NONE))));
    }
}
