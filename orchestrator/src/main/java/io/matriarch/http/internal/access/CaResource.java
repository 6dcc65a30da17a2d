package io.matriarch.http.internal.access;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.http.ApiTls;
import io.matriarch.http.internal.route.Responses;
import io.matriarch.http.internal.route.Call;
import io.matriarch.http.internal.route.Contract;
import io.matriarch.http.internal.route.Fault;
import io.matriarch.http.internal.route.Rejection;
import io.matriarch.http.internal.route.Route;
import io.matriarch.http.wire.CaBody;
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
