package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.BoundedRequests;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.ReconnectionBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Makes PgBouncer on all members renew its server connections. That changes no state and ends no session, so no event
 * is recorded.
 */
public final class ReconnectResource {
    private static final int MEMBERS_AT_ONCE = 16;

    private final ClusterGateway gateway;

    public ReconnectResource(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    public List<Route> routes() {
        return List.of(Route.post("/v1/clusters/{name}/reconnect", this::reconnect)
                .requiring(ApiRole.OPERATOR)
                .withContract(Contract.of("Renew PgBouncer's server connections, each when its client gives it back.")
                        .returning(Reply.list(
                                ReconnectionBody.class, "One entry for each member; none without PgBouncer."))));
    }

    private CompletionStage<HttpResponse> reconnect(Call call) {
        var cluster = call.checkParameters().cluster();
        Bodies.read(call, NoBody.class);
        return gateway.view(cluster)
                .thenApply(view -> view.orElseThrow(() -> AsyncJournal.noSuchCluster(cluster)))
                .thenCompose(view -> BoundedRequests.map(withPoolers(view), MEMBERS_AT_ONCE, this::reconnect))
                .thenApply(members -> Responses.json(200, members));
    }

    private static List<InstanceId> withPoolers(ClusterView view) {
        var state = view.state();
        return state.instances().keySet().stream()
                .filter(id -> state.settingsOf(id).sidecars().pooler().isPresent())
                .toList();
    }

    private CompletionStage<ReconnectionBody> reconnect(InstanceId member) {
        return gateway.reconnect(member)
                .thenApply(answer ->
                        new ReconnectionBody(member.value(), answer.problem().isEmpty(), answer.problem()));
    }
}
