package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.BackupBody;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.ServiceBody;
import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The current state of clusters. The {@code ETag} is the sequence number of the last event, so observations do not
 * change it.
 */
public final class ClusterResource {

    private static final Parameter IF_NONE_MATCH = Parameter.header("If-None-Match", String.class, "");
    private static final Parameter ETAG = Parameter.header("ETag", String.class, "\"<sequence>\"");

    private final ClusterGateway gateway;

    public ClusterResource(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters", this::list)
                        .checkingScope()
                        .withContract(Contract.of("List clusters.")
                                .returning(Reply.list(ClusterBody.class, "The clusters, ordered by name."))),
                Route.get("/v1/clusters/{name}", this::show)
                        .withContract(Contract.of("Get a cluster.")
                                .taking(IF_NONE_MATCH)
                                .returning(Reply.json(200, ClusterBody.class, "The current state.")
                                        .withHeaders(ETAG))
                                .returning(Reply.empty(
                                        304,
                                        "No new events; the observed state of instances may still have changed."))),
                Route.get("/v1/clusters/{name}/services", this::services)
                        .withContract(Contract.of("List the services of a cluster and the instances they route to.")
                                .returning(
                                        Reply.list(ServiceBody.class, "The services, in the order of the inventory."))),
                Route.get("/v1/clusters/{name}/backups", this::backups)
                        .withContract(Contract.of("List the backups that the agents report.")
                                .returning(Reply.list(BackupBody.class, "The backups, oldest first."))));
    }

    private CompletionStage<HttpResponse> list(Call call) {
        call.checkParameters();
        return gateway.all()
                .thenApply(views -> Responses.json(
                        200,
                        views.stream()
                                .filter(view ->
                                        call.caller().mayAccess(view.state().name()))
                                .map(ClusterBody::of)
                                .toList()));
    }

    private CompletionStage<HttpResponse> show(Call call) {
        return call.checkParameters().view(gateway).thenApply(view -> answer(call, view));
    }

    private CompletionStage<HttpResponse> services(Call call) {
        return call.checkParameters().view(gateway).thenApply(view -> Responses.json(200, ServiceBody.all(view)));
    }

    private CompletionStage<HttpResponse> backups(Call call) {
        return call.checkParameters().view(gateway).thenApply(view -> Responses.json(200, BackupBody.all(view)));
    }

    private static HttpResponse answer(Call call, ClusterView view) {
        var etag = etag(view);
        var known = call.header(IF_NONE_MATCH.name())
                .filter(header -> matchesEtag(header, etag))
                .isPresent();
        var response = known ? HttpResponse.create().withStatus(304) : Responses.json(200, ClusterBody.of(view));
        return Responses.with(response, ETAG.name(), etag);
    }

    private static String etag(ClusterView view) {
        return "\"%d\"".formatted(view.sequence());
    }

    private static boolean matchesEtag(String header, String etag) {
        return Stream.of(header.split(","))
                .map(String::strip)
                .map(tag -> tag.startsWith("W/") ? tag.substring(2) : tag)
                .anyMatch(tag -> tag.equals("*") || tag.equals(etag));
    }

    /** Fails with a {@link Rejection} when {@code If-Match} is there and names another sequence number. */
    static CompletionStage<Void> requireMatch(ClusterGateway gateway, ClusterName cluster, String header) {
        return gateway.view(cluster)
                .thenApply(view -> view.orElseThrow(() -> AsyncJournal.noSuchCluster(cluster)))
                .thenAccept(view -> {
                    if (!matchesEtag(header, etag(view))) {
                        throw new Rejection(
                                Fault.PRECONDITION_FAILED,
                                "cluster %s is at sequence number %d".formatted(cluster, view.sequence()));
                    }
                });
    }
}
