package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.core.upgrade.UpgradeOrders;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Sends the outstanding steps of a major upgrade, and repeats them until they are answered. Only the cluster actor's
 * thread may call it.
 */
public final class UpgradeRelay {

    private static final Duration REPEAT_AFTER = Duration.ofSeconds(2);

    private record Sent(UpgradeMessage order, Instant at) {}

    private final BiConsumer<InstanceId, ToAgent> agents;
    private final Map<InstanceId, Sent> sent = new TreeMap<>();

    public UpgradeRelay(BiConsumer<InstanceId, ToAgent> agents) {
        this.agents = agents;
    }

    public void direct(ClusterState state, Instant now) {
        if (state.majorUpgrade().isEmpty()) {
            return;
        }
        UpgradeOrders.outstanding(state).forEach((id, order) -> {
            var last = sent.get(id);
            if (last == null || !last.order().equals(order) || ClockWatch.isDueAgain(last.at(), REPEAT_AFTER, now)) {
                sent.put(id, new Sent(order, now));
                agents.accept(id, new ToAgent.Upgrade(order));
            }
        });
    }

    /** Passes on what one agent has for another. */
    public void forward(ClusterState state, InstanceId from, UpgradeMessage message) {
        UpgradeOrders.recipient(state, from, message).ifPresent(to -> agents.accept(to, new ToAgent.Upgrade(message)));
    }
}
