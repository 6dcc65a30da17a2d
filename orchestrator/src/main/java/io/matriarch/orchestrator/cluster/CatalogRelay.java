package io.matriarch.orchestrator.cluster;

import io.matriarch.core.catalog.CatalogProgress;
import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Sends the primary the open generation of the catalog, and repeats it, since a message is dropped while there is no link. */
public final class CatalogRelay {

    private static final Duration REPEAT = Duration.ofSeconds(2);

    private final BiConsumer<InstanceId, ToAgent> send;
    private Optional<ToAgent.ChangeCatalog> sent = Optional.empty();
    private Instant sentAt = Instant.MIN;

    public CatalogRelay(BiConsumer<InstanceId, ToAgent> send) {
        this.send = send;
    }

    public void direct(ClusterState state, Observations observed, Instant now) {
        var message = CatalogProgress.message(DecisionContext.preview(state, observed, now));
        if (message.isPresent() && (!message.equals(sent) || ClockWatch.isDueAgain(sentAt, REPEAT, now))) {
            sentAt = now;
            send.accept(state.leader().orElseThrow().instance(), message.get());
        }
        sent = message;
    }
}
