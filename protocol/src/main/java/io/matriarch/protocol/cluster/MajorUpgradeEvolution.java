package io.matriarch.protocol.cluster;

import io.matriarch.protocol.event.ClusterAdopted;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceRemoved;
import io.matriarch.protocol.event.InstanceTaskFailed;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.MajorUpgradeStarted;
import io.matriarch.protocol.event.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The part of {@link Evolution} that concerns a major upgrade. */
final class MajorUpgradeEvolution {

    private MajorUpgradeEvolution() {}

    static ClusterState onStarted(ClusterState state, MajorUpgradeStarted e) {
        var orders = new TreeMap<InstanceId, UpgradeStep>();
        state.instances().keySet().forEach(id -> orders.put(id, UpgradeStep.CHECK));
        return with(
                state,
                state.system()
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
        return change(state, draft -> {
            if (draft.orders.remove(e.instance(), e.result().step())) {
                draft.results.put(e.instance(), e.result());
                draft.since = e.result().step() == UpgradeStep.REHEARSE ? e.at() : draft.since;
                e.result().upgraded().ifPresent(data -> draft.upgraded = Optional.of(data));
            }
        });
    }

    static ClusterState onAdvanced(ClusterState state, MajorUpgradeAdvanced e) {
        if (state.majorUpgrade().isEmpty()) {
            return state;
        }
        var wasOffline = MajorUpgrade.isOffline(state);
        var next = change(state, draft -> {
                    if (!wasOffline || e.phase() == UpgradePhase.ROLLING_BACK) {
                        state.leader().ifPresent(leader -> draft.pooler = leader.instance());
                    }
                    if (draft.failure.isEmpty() || !draft.operation.equals(e.operation())) {
                        draft.failure = e.failure();
                        draft.clonesDiffering = e.clonesDiffering();
                    }
                    draft.operation = e.operation();
                    draft.since = draft.phase == e.phase() && e.epoch().equals(state.epoch()) ? draft.since : e.at();
                    draft.phase = e.phase();
                    draft.held.clear();
                    draft.held.addAll(e.held());
                    draft.orders.clear();
                    draft.orders.putAll(e.orders());
                    draft.results.keySet().removeAll(e.orders().keySet());
                    draft.endOfWal = e.endOfWal().or(() -> draft.endOfWal);
                })
                .but()
                .epoch(e.epoch())
                .build();
        return e.primary()
                .filter(primary -> next.instance(primary.instance()).isPresent())
                .map(primary -> lead(next, primary, e))
                .orElse(next);
    }

    /** No other instance is a candidate before it streams from this one. The backup repository still belongs to the system before. */
    private static ClusterState lead(ClusterState state, MajorUpgradeAdvanced.Primary primary, MajorUpgradeAdvanced e) {
        var next = state.but()
                .trust()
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
            return with(next, Optional.empty());
        }
        if (event instanceof InstanceRemoved removed) {
            return change(next, draft -> {
                draft.held.remove(removed.instance());
                draft.orders.remove(removed.instance());
                draft.results.remove(removed.instance());
            });
        }
        if (event instanceof InstanceTaskFailed failed
                && next.majorUpgrade().get().phase() == UpgradePhase.BACKUP
                && next.isLedBy(failed.instance())) {
            return change(
                    next,
                    draft -> draft.failure =
                            draft.failure.or(() -> Optional.of("the backup failed: " + failed.reason())));
        }
        return next;
    }

    /** An upgrade that has nothing left to do leaves the state. */
    private static ClusterState change(ClusterState state, Consumer<Draft> change) {
        return with(
                state,
                state.majorUpgrade()
                        .map(upgrade -> {
                            var draft = new Draft(upgrade);
                            change.accept(draft);
                            return draft.build();
                        })
                        .filter(upgrade -> upgrade.phase() != UpgradePhase.CLOSING
                                || !upgrade.held().isEmpty()
                                || !upgrade.orders().isEmpty()
                                || upgrade.awaitsFirstClone()));
    }

    private static ClusterState with(ClusterState state, Optional<MajorUpgrade> upgrade) {
        return state.but().majorUpgrade(upgrade).build();
    }

    private static final class Draft {
        private final MajorUpgrade before;
        private final SortedSet<InstanceId> held;
        private final SortedMap<InstanceId, UpgradeStep> orders;
        private final SortedMap<InstanceId, StepResult> results;
        private OperationId operation;
        private UpgradePhase phase;
        private Instant since;
        private InstanceId pooler;
        private Optional<Lsn> endOfWal;
        private Optional<UpgradedData> upgraded;
        private Optional<String> failure;
        private Optional<Boolean> clonesDiffering;

        Draft(MajorUpgrade before) {
            this.before = before;
            held = new TreeSet<>(before.held());
            orders = new TreeMap<>(before.orders());
            results = new TreeMap<>(before.results());
            operation = before.operation();
            phase = before.phase();
            since = before.since();
            pooler = before.pooler();
            endOfWal = before.endOfWal();
            upgraded = before.upgraded();
            failure = before.failure();
            clonesDiffering = before.clonesDiffering();
        }

        MajorUpgrade build() {
            return new MajorUpgrade(
                    before.id(),
                    operation,
                    before.plan(),
                    phase,
                    since,
                    before.oldSystem(),
                    pooler,
                    held,
                    orders,
                    results,
                    endOfWal,
                    upgraded,
                    failure,
                    clonesDiffering);
        }
    }
}
