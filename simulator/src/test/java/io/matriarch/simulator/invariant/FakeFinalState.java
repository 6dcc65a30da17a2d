package io.matriarch.simulator.invariant;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** How a told story ended. */
public final class FakeFinalState implements FinalState {

    Optional<ClusterView> view;
    public List<ClusterEvent> journal;
    Set<InstanceId> writable = new TreeSet<>();
    Set<InstanceId> running = new TreeSet<>();
    Set<InstanceId> leftovers = new TreeSet<>();
    Map<InstanceId, InstanceId> upstreams = new TreeMap<>();
    Map<InstanceId, Timeline> timelines = new TreeMap<>();
    Map<InstanceId, List<String>> slots = new TreeMap<>();
    Map<InstanceId, List<String>> slotsOfTheAbsent = new TreeMap<>();
    Optional<String> holder;
    public Optional<String> misread = Optional.empty();

    private FakeFinalState(List<ClusterEvent> journal) {
        this.journal = new ArrayList<>(journal);
        var state = journal.stream()
                .reduce(ClusterState.unknown(HistoryBuilder.CLUSTER), ClusterState::evolve, (a, b) -> b);
        view = Optional.of(new ClusterView(state, journal.size(), List.of()));
        holder = Optional.empty();
    }

    /** All is well: {@code leader} leads, all others stream from it. */
    public static FakeFinalState led(InstanceId leader, List<ClusterEvent> journal) {
        var truth = new FakeFinalState(journal);
        truth.holder = Optional.of(leader.value());
        truth.writable.add(leader);
        for (var id : List.of(HistoryBuilder.A, HistoryBuilder.B, HistoryBuilder.C)) {
            truth.running.add(id);
            truth.timelines.put(id, new Timeline(1));
            truth.slots.put(id, slotsForOthersThan(id));
            if (!id.equals(leader)) {
                truth.upstreams.put(id, leader);
            }
        }
        return truth;
    }

    private static List<String> slotsForOthersThan(InstanceId id) {
        return Stream.of(HistoryBuilder.A, HistoryBuilder.B, HistoryBuilder.C)
                .filter(other -> !other.equals(id))
                .map(InstanceId::slotName)
                .toList();
    }

    @Override
    public Optional<ClusterView> view() {
        return view;
    }

    @Override
    public List<ClusterEvent> journal() {
        return journal;
    }

    @Override
    public Optional<String> codecMismatch() {
        return misread;
    }

    @Override
    public List<InstanceId> instances() {
        return List.of(HistoryBuilder.A, HistoryBuilder.B, HistoryBuilder.C);
    }

    @Override
    public boolean isWritable(InstanceId instance) {
        return writable.contains(instance);
    }

    @Override
    public boolean isRunning(InstanceId instance) {
        return running.contains(instance);
    }

    @Override
    public Optional<InstanceId> upstream(InstanceId instance) {
        return Optional.ofNullable(upstreams.get(instance));
    }

    @Override
    public Optional<Timeline> timeline(InstanceId instance) {
        return Optional.ofNullable(timelines.get(instance));
    }

    @Override
    public boolean hasLeftover(InstanceId instance) {
        return leftovers.contains(instance);
    }

    @Override
    public List<String> slots(InstanceId instance) {
        return slots.getOrDefault(instance, List.of());
    }

    @Override
    public List<String> inactiveSlots(InstanceId instance) {
        return slotsOfTheAbsent.getOrDefault(instance, List.of());
    }

    @Override
    public Optional<String> holder() {
        return holder;
    }
}
