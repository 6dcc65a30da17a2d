package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Sends each agent its {@link DrainOrder}, and repeats it for as long as it holds. */
public final class DrainRelay {

    private final BiConsumer<InstanceId, ToAgent> send;
    private final SortedMap<InstanceId, Sent> sent = new TreeMap<>();

    private record Sent(DrainOrder order, Instant at) {}

    public DrainRelay(BiConsumer<InstanceId, ToAgent> send) {
        this.send = send;
    }

    public void direct(InstanceId id, DrainOrder order, Instant now) {
        var last = sent.get(id);
        if (last == null || !last.order().equals(order) || ClockWatch.isDueAgain(last.at(), DrainOrder.REPEAT, now)) {
            sent.put(id, new Sent(order, now));
            send.accept(id, new ToAgent.Drain(order));
        }
    }
}
