package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** The part of {@link Evolution} that concerns a major upgrade. */
final class MajorUpgradeEvolution {

    private MajorUpgradeEvolution() {}

    static ClusterState onStarted(ClusterState state, MajorUpgradeStarted e) {
        var orders = new TreeMap<InstanceId, UpgradeStep>();
        state.instances().keySet().forEach(id -> orders.put(id, UpgradeStep.CHECK));
        return state.withMajorUpgrade(state.system()
                .map(system -> new MajorUpgrade(
                        e.operation(),
                        e.operation(),
                        e.plan(),
                        UpgradePhase.CHECKING,
                        e.at(),
                        system,
                        e.plan().primary(),
                        new TreeSet<>(),
                        orders,
                        new TreeMap<>(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())));
    }

    static ClusterState onStepEnded(ClusterState state, MajorUpgradeStepEnded e) {
        var step = e.result().step();
        return change(state, upgrade -> {
            if (upgrade.orders().get(e.instance()) != step) {
                return upgrade;
            }
            var results = new TreeMap<>(upgrade.results());
            results.put(e.instance(), e.result());
            return upgrade.with()
                    .orders(without(upgrade.orders(), Set.of(e.instance())))
                    .results(results)
                    .since(step == UpgradeStep.REHEARSE ? e.at() : upgrade.since())
                    .upgraded(e.result().upgraded().or(upgrade::upgraded))
                    .build();
        });
    }

    static ClusterState onAdvanced(ClusterState state, MajorUpgradeAdvanced e) {
        if (state.majorUpgrade().isEmpty()) {
            return state;
        }
        var next = change(state, upgrade -> advanced(upgrade, state, e)).toBuilder()
                .epoch(e.epoch())
                .build();
        return e.primary()
                .filter(primary -> next.instance(primary.instance()).isPresent())
                .map(primary -> lead(next, primary, e))
                .orElse(next);
    }

    private static MajorUpgrade advanced(MajorUpgrade upgrade, ClusterState state, MajorUpgradeAdvanced e) {
        var next = upgrade.with()
                .operation(e.operation())
                .phase(e.phase())
                .since(upgrade.phase() == e.phase() && e.epoch().equals(state.epoch()) ? upgrade.since() : e.at())
                .held(e.held())
                .orders(e.orders())
                .results(without(upgrade.results(), e.orders().keySet()))
                .endOfWal(e.endOfWal().or(upgrade::endOfWal));
        if (!upgrade.phase().isOffline() || e.phase() == UpgradePhase.ROLLING_BACK) {
            state.leader().ifPresent(leader -> next.pooler(leader.instance()));
        }
        if (upgrade.failure().isEmpty() || !upgrade.operation().equals(e.operation())) {
            next.failure(e.failure()).clonesDiffering(e.clonesDiffering());
        }
        return next.build();
    }

    /** No other instance is a candidate before it streams from this one. The backup repository still belongs to the system before. */
    private static ClusterState lead(ClusterState state, MajorUpgradeAdvanced.Primary primary, MajorUpgradeAdvanced e) {
        var next = state.toBuilder()
                .endSuspicion()
                .leader(new Leadership(primary.instance(), e.epoch(), primary.timeline(), e.at(), Optional.empty()));
        if (!state.system().equals(Optional.of(primary.system()))) {
            next.system(primary.system())
                    .former(state.system())
                    .settings(state.settings().withMajorVersion(primary.version()));
        }
        for (var id : state.instances().keySet()) {
            if (id.equals(primary.instance()) || e.phase().isOffline()) {
                var membership = id.equals(primary.instance()) ? Membership.JOINED : Membership.LOST;
                next.with(id, instance -> instance.become(membership, e.at()));
            }
        }
        return next.build();
    }

    /** {@code next}, with what an event of another kind means for the upgrade. */
    static ClusterState after(ClusterEvent event, ClusterState next) {
        if (next.majorUpgrade().isEmpty()) {
            return next;
        }
        if (next.lifecycle() != Lifecycle.MANAGED || event instanceof ClusterAdopted) {
            return next.withMajorUpgrade(Optional.empty());
        }
        if (event instanceof InstanceRemoved removed) {
            var gone = Set.of(removed.instance());
            return change(next, upgrade -> {
                var held = new TreeSet<>(upgrade.held());
                held.removeAll(gone);
                return upgrade.with()
                        .held(held)
                        .orders(without(upgrade.orders(), gone))
                        .results(without(upgrade.results(), gone))
                        .build();
            });
        }
        if (event instanceof InstanceTaskFailed failed
                && next.majorUpgrade().get().phase() == UpgradePhase.BACKUP
                && next.isLedBy(failed.instance())) {
            return change(
                    next,
                    upgrade -> upgrade.withFailure(
                            upgrade.failure().or(() -> Optional.of("the backup failed: " + failed.reason()))));
        }
        return next;
    }

    /** An upgrade that has nothing left to do leaves the state. */
    private static ClusterState change(ClusterState state, UnaryOperator<MajorUpgrade> change) {
        return state.withMajorUpgrade(state.majorUpgrade()
                .map(change)
                .filter(upgrade -> upgrade.phase() != UpgradePhase.CLOSING
                        || !upgrade.held().isEmpty()
                        || !upgrade.orders().isEmpty()
                        || upgrade.awaitsFirstClone()));
    }

    private static <T> SortedMap<InstanceId, T> without(SortedMap<InstanceId, T> all, Set<InstanceId> instances) {
        var rest = new TreeMap<>(all);
        rest.keySet().removeAll(instances);
        return rest;
    }
}
