package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.runtime.JournalRoundTrip;
import io.matriarch.simulator.runtime.JournalRow;
import java.util.List;
import java.util.Optional;

/**
 * The final state of a simulated world, for the checkers.
 *
 * @param rereads whether the journal is read once more through the production codec
 */
record WorldFinalState(World world, Optional<ClusterView> view, boolean rereads) implements FinalState {

    @Override
    public List<ClusterEvent> journal() {
        return world.orchestrators.journal().stream().map(JournalRow::event).toList();
    }

    @Override
    public Optional<String> codecMismatch() {
        return rereads
                ? JournalRoundTrip.difference(ClusterState.unknown(world.spec.name()), journal())
                : Optional.empty();
    }

    @Override
    public List<InstanceId> instances() {
        return List.copyOf(world.nodes.keySet());
    }

    @Override
    public boolean isWritable(InstanceId instance) {
        return world.node(instance).postgres().isWritable();
    }

    @Override
    public boolean isRunning(InstanceId instance) {
        return world.node(instance).postgres().isRunning();
    }

    @Override
    public Optional<InstanceId> upstream(InstanceId instance) {
        return world.node(instance).postgres().upstream();
    }

    @Override
    public Optional<Timeline> timeline(InstanceId instance) {
        return world.node(instance).postgres().timeline();
    }

    @Override
    public boolean hasLeftover(InstanceId instance) {
        return world.node(instance).postgres().hasLeftover();
    }

    @Override
    public List<String> slots(InstanceId instance) {
        return world.node(instance).postgres().slots();
    }

    @Override
    public List<String> inactiveSlots(InstanceId instance) {
        return world.node(instance).postgres().inactiveSlotsKeepingWal();
    }

    @Override
    public Optional<String> holder() {
        return world.etcd.holder();
    }
}
