package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.job.JobAssignments;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Sends each agent its job orders: when they change, and again now and then, since a message is dropped while there is no link. */
public final class JobRelay {

    private static final Duration REPEAT = Duration.ofSeconds(5);

    private final BiConsumer<InstanceId, ToAgent> send;
    private final SortedMap<InstanceId, Sent> sent = new TreeMap<>();

    private record Sent(JobOrders orders, Instant at) {}

    public JobRelay(BiConsumer<InstanceId, ToAgent> send) {
        this.send = send;
    }

    public void direct(ClusterState state, Observations observed, Instant now) {
        if (state.isOutdated()) {
            return;
        }
        var wanted = JobAssignments.of(DecisionContext.preview(state, observed, now));
        sent.forEach((id, last) -> {
            if (!wanted.containsKey(id) && !last.orders().equals(JobOrders.NONE)) {
                send.accept(id, new ToAgent.Jobs(JobOrders.NONE));
            }
        });
        sent.keySet().retainAll(wanted.keySet());
        wanted.forEach((id, orders) -> {
            var last = sent.get(id);
            if (last == null || !last.orders().equals(orders) || ClockWatch.isDueAgain(last.at(), REPEAT, now)) {
                sent.put(id, new Sent(orders, now));
                send.accept(id, new ToAgent.Jobs(orders));
            }
        });
    }
}
