package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.logical.ImportProgress;
import io.matriarch.core.upgrade.WayBack;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Sends each agent the orders for its logical links: when they change, and every second, which the agent answers with its reports. */
final class LinkRelay {

    private static final Duration REPEAT = Duration.ofSeconds(1);

    private record Sent(ToAgent.Links orders, Instant at) {}

    private final BiConsumer<InstanceId, ToAgent> send;
    private final SortedMap<InstanceId, Sent> sent = new TreeMap<>();

    LinkRelay(BiConsumer<InstanceId, ToAgent> send) {
        this.send = send;
    }

    void direct(DecisionContext context) {
        if (context.state().isOutdated()) {
            return;
        }
        var wanted = ImportProgress.orders(context);
        WayBack.of(context)
                .ifPresent(back -> back.order().ifPresent(order -> wanted.put(back.fallback(), List.of(order))));
        sent.keySet().forEach(id -> wanted.putIfAbsent(id, List.of()));
        wanted.forEach((id, all) -> {
            var orders = new ToAgent.Links(context.state().epoch(), all);
            var last = sent.get(id);
            if (last == null
                    || !last.orders().equals(orders)
                    || ClockWatch.isDueAgain(last.at(), REPEAT, context.now())) {
                sent.put(id, new Sent(orders, context.now()));
                send.accept(id, orders);
            }
        });
        sent.values().removeIf(last -> last.orders().orders().isEmpty());
    }

    /** An agent that reports a link without an order has missed its end, and is told again. */
    void heardFrom(InstanceId id) {
        sent.putIfAbsent(id, new Sent(new ToAgent.Links(Epoch.NONE, List.of()), Instant.EPOCH));
    }
}
