package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.CaBody;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The root certificates that clients need to verify PostgreSQL, PgBouncer and the API. */
public record CaResource(ApiTls tls) {

    public List<Route> routes() {
        return List.of(Route.get("/v1/ca", this::get)
                .checkingScope()
                .withContract(
                        Contract.of("Get the root certificates that clients need to verify instances and the API.")
                                .returning(CaBody.class, "The CA.")
                                .failingWith(Fault.NO_SUCH_RESOURCE)));
    }

    private CompletionStage<HttpResponse> get(Call call) {
        call.checkParameters();
        var authority =
                tls.authority().orElseThrow(() -> new Rejection(Fault.NO_SUCH_RESOURCE, "this server has no CA"));
        return CompletableFuture.completedStage(
                Responses.json(200, new CaBody(authority.trustedPem(), authority.notAfter())));
    }
}
