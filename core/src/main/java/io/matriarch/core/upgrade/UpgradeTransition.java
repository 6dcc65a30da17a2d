package io.matriarch.core.upgrade;

import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds the next {@link MajorUpgradeAdvanced}; what is not changed stays as the state has it. */
final class UpgradeTransition {

    private final ClusterState state;
    private final UpgradePhase phase;
    private final SortedSet<InstanceId> held;
    private final SortedMap<InstanceId, UpgradeStep> orders;
    private OperationId operation;
    private Epoch epoch;
    private Optional<Lsn> endOfWal = Optional.empty();
    private Optional<String> failure = Optional.empty();
    private Optional<Boolean> clonesDiffering = Optional.empty();
    private Optional<MajorUpgradeAdvanced.Primary> primary = Optional.empty();

    UpgradeTransition(ClusterState state, UpgradePhase phase) {
        var upgrade = state.majorUpgrade().orElseThrow();
        this.state = state;
        this.phase = phase;
        held = new TreeSet<>(upgrade.held());
        orders = new TreeMap<>(upgrade.orders());
        operation = upgrade.operation();
        epoch = state.epoch();
    }

    UpgradeTransition as(OperationId other) {
        operation = other;
        return this;
    }

    /** Agents then refuse the orders of earlier epochs. */
    UpgradeTransition inNextEpoch(Observations observed) {
        epoch = observed.nextAfter(state.epoch());
        return this;
    }

    UpgradeTransition hold(Collection<InstanceId> instances) {
        held.addAll(instances);
        return this;
    }

    UpgradeTransition release(Collection<InstanceId> instances) {
        held.removeAll(instances);
        return this;
    }

    UpgradeTransition order(Collection<InstanceId> instances, UpgradeStep step) {
        instances.forEach(id -> orders.put(id, step));
        return this;
    }

    /** Withdraws the orders of all instances that run. */
    UpgradeTransition onlyOrdersOfHeld() {
        orders.keySet().retainAll(held);
        return this;
    }

    UpgradeTransition withoutOrders() {
        orders.clear();
        return this;
    }

    /** The end of the upgrade: a held instance cleans up once it is released. */
    UpgradeTransition cleaning() {
        return order(
                state.instances().keySet().stream()
                        .filter(id -> !held.contains(id))
                        .toList(),
                UpgradeStep.CLEAN);
    }

    UpgradeTransition endingAt(Lsn end) {
        endOfWal = Optional.of(end);
        return this;
    }

    UpgradeTransition failing(String why) {
        failure = Optional.of(why);
        return this;
    }

    UpgradeTransition cloningDiffering(boolean clones) {
        clonesDiffering = Optional.of(true).filter(_ -> clones);
        return this;
    }

    UpgradeTransition withPrimary(InstanceId instance, SystemIdentifier system, int version, Timeline timeline) {
        primary = Optional.of(new MajorUpgradeAdvanced.Primary(instance, system, version, timeline));
        return release(List.of(instance));
    }

    MajorUpgradeAdvanced at(Instant now, String summary) {
        return new MajorUpgradeAdvanced(
                operation, phase, epoch, held, orders, summary, endOfWal, failure, primary, now, clonesDiffering);
    }
}
