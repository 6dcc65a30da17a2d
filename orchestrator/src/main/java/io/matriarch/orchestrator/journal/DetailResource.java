package io.matriarch.orchestrator.journal;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.HistoryLineBody;
import io.matriarch.orchestrator.wire.InstanceBody;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** What a client cannot derive from a cluster's rows and events: slots, pending restarts, and events as sentences. */
public final class DetailResource {

    private static final Parameter LIMIT =
            Parameter.query("limit", long.class, "").atLeast(1).atMost(1_000).byDefault(1_000);

    /** Events read before a page, because an event's sentence can depend on earlier events. */
    private static final int CONTEXT_EVENTS = 20;

    private final ClusterGateway gateway;
    private final AsyncJournal journal;

    public DetailResource(ClusterGateway gateway, AsyncJournal journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/instances", this::instances)
                        .withContract(Contract.of("List the pending restarts and replication slots of each instance.")
                                .returning(Reply.list(InstanceBody.class, "One entry for each instance."))),
                Route.get("/v1/clusters/{name}/history", this::history)
                        .withContract(Contract.of("List the events of a cluster as sentences.")
                                .taking(Parameters.FROM, LIMIT)
                                .returning(Reply.list(HistoryLineBody.class, "The events, in journal order."))
                                .withoutTimeout()));
    }

    private CompletionStage<HttpResponse> instances(Call call) {
        return call.checkParameters().view(gateway).thenApply(view -> Responses.json(200, InstanceBody.all(view)));
    }

    private CompletionStage<HttpResponse> history(Call call) {
        var cluster = call.checkParameters().cluster();
        var from = call.number(Parameters.FROM);
        var limit = (int) call.number(LIMIT);
        var earlier = (int) Math.min(CONTEXT_EVENTS, from - 1);
        var narrator = new EventNarrator();
        return journal.requireKnown(cluster)
                .thenCompose(_ -> journal.read(cluster, from - earlier, limit + earlier))
                .thenApply(entries -> Responses.json(
                        200,
                        entries.stream()
                                .map(entry -> HistoryLineBody.of(entry, narrator))
                                .filter(line -> line.sequence() >= from)
                                .toList()));
    }
}
