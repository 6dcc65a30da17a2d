package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.Preview;
import io.matriarch.orchestrator.risk.Risk;
import io.matriarch.orchestrator.risk.RiskAssessment;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What would happen now: after a failure of the primary, or after a command. Nothing is recorded. */
public final class RiskResource {

    private static final Parameter FORCE = Parameter.query("force", boolean.class, "Accept a lag above `pg_rpo`.");

    private final ClusterGateway gateway;
    private final InstantSource clock;

    public RiskResource(ClusterGateway gateway, InstantSource clock) {
        this.gateway = gateway;
        this.clock = clock;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/risk", this::fleet)
                        .checkingScope()
                        .withContract(Contract.of("Get the risk of all clusters.")
                                .returning(Reply.list(Risk.class, "One entry for each cluster, by name."))),
                Route.get("/v1/clusters/{name}/risk", call -> answer(call.checkParameters(), RiskAssessment::of))
                        .withContract(Contract.of("Get what would happen if the primary's host were lost now.")
                                .returning(Risk.class, "The forecast.")),
                Route.get(
                                "/v1/clusters/{name}/preview/switchover",
                                call -> preview(call.checkParameters(), new ClusterCommand.Switchover(candidate(call))))
                        .withContract(Contract.of("Get what a switchover would do now. Nothing is recorded.")
                                .taking(Parameters.CANDIDATE)
                                .returning(Preview.class, "The decision, also if it is a refusal.")),
                Route.get(
                                "/v1/clusters/{name}/preview/failover",
                                call -> preview(
                                        call.checkParameters(),
                                        new ClusterCommand.Failover(candidate(call), call.flag(FORCE))))
                        .withContract(Contract.of("Get what a failover would do now. Nothing is recorded.")
                                .taking(Parameters.CANDIDATE, FORCE)
                                .returning(Preview.class, "The decision, also if it is a refusal.")));
    }

    /** A cluster that does not respond is reported as unknown, so that the others are still shown. */
    private CompletionStage<HttpResponse> fleet(Call call) {
        call.checkParameters();
        return gateway.each().thenCompose(views -> {
            var risks = views.entrySet().stream()
                    .filter(entry -> call.caller().mayAccess(entry.getKey()))
                    .map(entry -> entry.getValue()
                            .handle((view, failure) -> failure == null
                                    ? view.map(RiskAssessment::of).map(Risk::withoutCandidates)
                                    : Optional.of(
                                            Risk.unknown(entry.getKey(), "its orchestrator did not respond in time")))
                            .toCompletableFuture())
                    .toList();
            return CompletableFuture.allOf(risks.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> Responses.json(
                            200,
                            risks.stream().flatMap(risk -> risk.join().stream()).toList()));
        });
    }

    private CompletionStage<HttpResponse> preview(Call call, ClusterCommand command) {
        return answer(call, view -> Preview.of(view, command, clock.instant()));
    }

    private static Optional<InstanceId> candidate(Call call) {
        return call.parameter(Parameters.CANDIDATE).map(name -> {
            try {
                return InstanceId.parse(name);
            } catch (IllegalArgumentException invalid) {
                throw Call.invalidParameter(
                        Parameters.CANDIDATE.name(),
                        name,
                        "an instance name must be <cluster>-<seq>, such as pg-test-1");
            }
        });
    }

    private CompletionStage<HttpResponse> answer(Call call, Function<ClusterView, Object> question) {
        return call.view(gateway).thenApply(view -> Responses.json(200, question.apply(view)));
    }
}
