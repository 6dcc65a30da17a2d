package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The liveness and readiness probes, and the OpenAPI document. */
final class ProbeResource {

    private final BooleanSupplier ready;
    private final byte[] openApi;

    ProbeResource(BooleanSupplier ready) {
        this.ready = ready;
        this.openApi = document();
    }

    List<Route> routes() {
        return List.of(
                Route.get("/healthz", call -> done(Responses.text(200, "alive\n")))
                        .withoutToken()
                        .withContract(Contract.of("Liveness probe.")
                                .returning(Reply.text("text/plain", "The process is running."))
                                .withoutTimeout()),
                Route.get("/readyz", this::readiness)
                        .withoutToken()
                        .withContract(Contract.of("Readiness probe.")
                                .returning(Reply.text(
                                        "text/plain",
                                        "The journal can be written and all cluster state is recovered from it."))
                                .failingWith(Fault.NOT_READY)
                                .withoutTimeout()),
                Route.get(
                                "/v1/openapi.json",
                                call -> done(HttpResponse.create()
                                        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, openApi))))
                        .checkingScope()
                        .withContract(Contract.of("Get the OpenAPI document.")
                                .returning(JsonNode.class, "The OpenAPI document.")
                                .withoutTimeout()));
    }

    private CompletionStage<HttpResponse> readiness(Call call) {
        if (!ready.getAsBoolean()) {
            throw new Rejection(
                    Fault.NOT_READY,
                    "cluster state is being recovered from the journal, or the journal cannot be written");
        }
        return done(Responses.text(200, "ready\n"));
    }

    private static CompletionStage<HttpResponse> done(HttpResponse response) {
        return CompletableFuture.completedStage(response);
    }

    private static byte[] document() {
        try (var stream = ProbeResource.class.getResourceAsStream("openapi.json")) {
            if (stream == null) {
                throw new IllegalStateException("openapi.json is missing from the jar");
            }
            return stream.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
