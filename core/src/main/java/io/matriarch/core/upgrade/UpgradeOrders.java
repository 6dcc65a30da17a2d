package io.matriarch.core.upgrade;

import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What agents are told about a major upgrade, and what becomes of their messages. Derived from the state alone. */
public final class UpgradeOrders {

    private UpgradeOrders() {}

    /** The assignment that takes the place of the usual one. */
    public static Optional<Assignment> assignment(ClusterState state, InstanceId id) {
        if (state.majorUpgrade().isEmpty() || state.leader().isEmpty()) {
            return Optional.empty();
        }
        var upgrade = state.majorUpgrade().get();
        var leader = state.leader().get();
        var isOffline = upgrade.phase().isOffline();
        if (upgrade.holds(id)) {
            var hold = new Assignment.Hold(isOffline ? upgrade.pooler() : leader.instance(), isOffline);
            return Optional.of(new Assignment.Rest(state.epoch(), Optional.of(hold)));
        }
        if (!isOffline) {
            return Optional.empty();
        }
        if (state.isLedBy(id)) {
            var isOldVersion = upgrade.phase() == UpgradePhase.RESTARTING;
            return Optional.of(new Assignment.Lead(
                            state.epoch(),
                            false,
                            state.system(),
                            upgrade.endOfWal().filter(_ -> isOldVersion),
                            Optional.of(new Assignment.Quorum(state.standbys(), Optional.empty()))
                                    .filter(_ -> state.isQuorum()))
                    .withTimeline(Optional.of(leader.timeline()).filter(timeline -> timeline.value() > 2)));
        }
        // A standby goes on receiving WAL as it did, until it is held too.
        var upstream = CascadingReplication.upstreamOf(state, id)
                .or(() -> state.instance(leader.instance()))
                .orElseThrow();
        var follow = new Assignment.Follow(
                        state.epoch(),
                        leader.instance(),
                        state.instance(leader.instance()).orElseThrow().spec().address(),
                        state.settings().port(),
                        false,
                        state.system())
                .withQuorum(state.isQuorum());
        return Optional.of(
                state.isLedBy(upstream.id())
                        ? follow
                        : follow.streamingFrom(new Assignment.Relay(
                                upstream.id(), upstream.spec().address())));
    }

    /** The steps that have not been answered. */
    public static SortedMap<InstanceId, UpgradeMessage> outstanding(ClusterState state) {
        var orders = new TreeMap<InstanceId, UpgradeMessage>();
        state.majorUpgrade()
                .ifPresent(upgrade -> upgrade.orders()
                        .forEach((id, step) -> orders.put(
                                id,
                                new UpgradeMessage.Order(
                                        upgrade.id(),
                                        state.epoch(),
                                        step,
                                        upgrade.plan().from(),
                                        upgrade.plan().to(),
                                        upgrade.upgraded(),
                                        upgrade.plan().consent()))));
        // An upgrade is not over while the primary that it has left behind does not run.
        state.leader()
                .filter(_ -> state.suspicion().isPresent())
                .filter(_ -> state.majorUpgrade()
                        .filter(upgrade -> upgrade.phase() == UpgradePhase.CLOSING
                                && upgrade.failure().isPresent())
                        .isPresent())
                .ifPresent(leader -> orders.remove(leader.instance()));
        return orders;
    }

    /** The event for the answer to an outstanding step. */
    public static Optional<ClusterEvent> event(
            ClusterState state, InstanceId from, UpgradeMessage message, Instant now) {
        return current(state, message)
                .flatMap(upgrade -> message instanceof UpgradeMessage.Answer(var _, var result)
                                && upgrade.orders().get(from) == result.step()
                        ? Optional.of(new MajorUpgradeStepEnded(upgrade.operation(), from, result, now))
                        : Optional.empty());
    }

    /**
     * The member to which the orchestrator forwards this message, because hosts have no channel to each other. The
     * archive goes only to a standby that is linking or being verified.
     */
    public static Optional<InstanceId> recipient(ClusterState state, InstanceId from, UpgradeMessage message) {
        return current(state, message).flatMap(upgrade -> switch (message) {
            case UpgradeMessage.Fetch fetch ->
                Optional.of(upgrade.plan().primary())
                        .filter(_ -> fetch.by().equals(from) && readsArchive(upgrade, from));
            case UpgradeMessage.Chunk chunk ->
                Optional.of(chunk.to())
                        .filter(to -> from.equals(upgrade.plan().primary()) && readsArchive(upgrade, to));
            case UpgradeMessage.Order _, UpgradeMessage.Answer _ -> Optional.empty();
        });
    }

    private static boolean readsArchive(MajorUpgrade upgrade, InstanceId id) {
        var step = upgrade.orders().get(id);
        return step == UpgradeStep.LINK || step == UpgradeStep.VERIFY;
    }

    private static Optional<MajorUpgrade> current(ClusterState state, UpgradeMessage message) {
        return state.majorUpgrade().filter(upgrade -> upgrade.id().equals(message.upgrade()));
    }
}
