package io.matriarch.http;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.cluster.ClusterGateway;
import io.matriarch.http.wire.HistoryLineBody;
import io.matriarch.http.wire.InstanceBody;
import io.matriarch.story.EventNarrator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** What a client cannot derive from a cluster's rows and events: slots, pending restarts, and events as sentences. */
final class DetailResource {

    private static final int MOST_LINES = 1_000;

    /** Read before a page, because the words for an event can depend on earlier ones. */
    private static final int CONTEXT_EVENTS = 20;

    private final ClusterGateway gateway;
    private final Journal journal;

    DetailResource(ClusterGateway gateway, Journal journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/instances", this::instances),
                Route.get("/v1/clusters/{name}/history", this::history));
    }

    private CompletionStage<HttpResponse> instances(Call call) {
        var cluster = call.allowing().cluster();
        return gateway.view(cluster)
                .thenApply(view -> view.orElseThrow(() -> Journal.noSuchCluster(cluster)))
                .thenApply(view -> Answers.json(200, InstanceBody.all(view)));
    }

    private CompletionStage<HttpResponse> history(Call call) {
        var cluster = call.allowing("from", "limit").cluster();
        var from = call.number("from", 1, Long.MAX_VALUE, 1);
        var limit = (int) call.number("limit", 1, MOST_LINES, MOST_LINES);
        var earlier = (int) Math.min(CONTEXT_EVENTS, from - 1);
        var narrator = new EventNarrator();
        return journal.requireKnown(cluster)
                .thenCompose(_ -> journal.read(cluster, from - earlier, limit + earlier))
                .thenApply(entries -> Answers.json(
                        200,
                        entries.stream()
                                .map(entry -> HistoryLineBody.of(entry, narrator))
                                .filter(line -> line.sequence() >= from)
                                .toList()));
    }
}
