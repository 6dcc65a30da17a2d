package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.orchestrator.journal.IncidentLogs;
import io.matriarch.orchestrator.request.AbortRequest;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.command.ClusterCommand;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists the operations that run, and aborts one. */
public final class OperationResource {

    private final ClusterGateway gateway;
    private final IncidentLogs logs;
    private final InstantSource clock;

    public OperationResource(ClusterGateway gateway, IncidentLogs logs, InstantSource clock) {
        this.gateway = gateway;
        this.logs = logs;
        this.clock = clock;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/operations", this::ofAll)
                        .checkingScope()
                        .withContract(Contract.of(
                                        "List the running operations of all clusters, with the commands that end them.")
                                .returning(OperationsBody.class, "The running operations.")),
                Route.get(
                                "/v1/clusters/{name}/operations",
                                call -> call.checkParameters().view(gateway).thenCompose(view -> answer(List.of(view))))
                        .withContract(Contract.of(
                                        "List the running operations of a cluster, with the commands that end them.")
                                .returning(OperationsBody.class, "The running operations.")),
                Route.post(
                                "/v1/clusters/{name}/abort",
                                new AffectedClusters(gateway).withOtherSiteDuringSwitch(this::abort))
                        .requiring(ApiRole.OPERATOR)
                        .withContract(Contract.command(
                                        "End a running operation. It takes the role that may start that operation.")
                                .reading(AbortRequest.class, "{}")));
    }

    private CompletionStage<HttpResponse> ofAll(Call call) {
        var caller = call.checkParameters().caller();
        return gateway.all()
                .thenCompose(views -> answer(views.stream()
                        .filter(view -> caller.mayAccess(view.state().name()))
                        .toList()));
    }

    /** Reads one journal at a time, and only of clusters in which something runs. */
    private CompletionStage<HttpResponse> answer(List<ClusterView> views) {
        var now = clock.instant();
        var all = new ArrayList<OperationsBody.Running>();
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (var view : views) {
            var cluster = view.state().name();
            var running = RunningOperations.of(view, now);
            if (!running.isEmpty()) {
                done = done.thenCompose(_ -> logs.ask(cluster, IncidentLog::requests))
                        .thenAccept(requests -> running.forEach(
                                status -> all.add(OperationsBody.Running.of(view, status, requests, now))));
            }
        }
        return done.thenApply(_ -> Responses.json(200, new OperationsBody(all)));
    }

    private CompletionStage<HttpResponse> abort(Call call) {
        var body = Bodies.read(call.checkParameters(), AbortRequest.class);
        var asked = new ClusterCommand.Abort(body.operation(), body.force().orElse(false));
        var commands = new CommandResource(gateway);
        return call.caller().role().includes(ApiRole.ADMIN)
                ? commands.execute(_ -> asked).handle(call)
                : call.view(gateway)
                        .thenCompose(view -> commands.execute(_ -> permitted(call.caller(), asked, view))
                                .handle(call));
    }

    /** Names the operation by its id, so that no other one can have taken its place when the command arrives. */
    private ClusterCommand permitted(Caller caller, ClusterCommand.Abort asked, ClusterView view) {
        var meant = RunningOperations.meantBy(asked, view, clock.instant());
        if (meant.size() != 1) {
            // No operation has the empty name, so the cluster refuses it and lists those that run.
            return new ClusterCommand.Abort(Optional.of(""), false);
        }
        var operation = meant.getFirst();
        if (!caller.role().includes(operation.role())) {
            throw new Rejection(
                    Fault.FORBIDDEN,
                    "aborting %s requires the role %s; token %s has the role %s"
                            .formatted(
                                    operation.title(),
                                    operation.role().word(),
                                    caller.name(),
                                    caller.role().word()));
        }
        return new ClusterCommand.Abort(Optional.of(operation.id().value()), asked.force());
    }
}
