package io.matriarch.orchestrator.backup;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.StanzaTakeoverPlanBody;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The takeover of a cluster's backup repositories, and its plan. */
public record StanzaTakeoverResource(RestorePlanning planning) {

    private static final ClusterCommand BACKUP = new ClusterCommand.Backup(BackupType.FULL);

    private static final Fault NOT_READY = new Fault(409, "not-ready", "Command refused");

    public List<Route> routes() {
        return List.of(
                Route.post("/v1/clusters/{name}/take-over", this::takeOver)
                        .withContract(
                                Contract.command(
                                        "Make the cluster the owner of its backup repositories, and take a full backup. Their former owner stops archiving.")),
                Route.get("/v1/clusters/{name}/take-over/plan", this::show)
                        .withContract(Contract.of(
                                        "Show the age of the newest WAL in each repository, and the backups that would expire after a takeover.")
                                .returning(StanzaTakeoverPlanBody.class, "The plan.")
                                .failingWith(NOT_READY)));
    }

    private CompletionStage<HttpResponse> takeOver(Call call) {
        CommandResource.withoutBody(call, BACKUP);
        return planning.contextOfPlan(call.cluster())
                .thenCompose(context -> plan(context).thenCompose(found -> {
                    call.requireAgreed(completed(RestorePlanning.plan(context, command(found)), found));
                    return new CommandResource(planning.gateway())
                            .execute(_ -> command(found), plan -> completed(plan, found))
                            .handle(call);
                }));
    }

    private static ClusterCommand command(StanzaTakeoverPlan found) {
        return new ClusterCommand.Backup(BackupType.FULL, Optional.of(String.join("; ", found.repositories())));
    }

    private static Plan completed(Plan plan, StanzaTakeoverPlan found) {
        return plan.with(List.of(), found.destroys(), found.repositories());
    }

    private CompletionStage<HttpResponse> show(Call call) {
        var cluster = call.checkParameters().cluster();
        return planning.contextOfPlan(cluster)
                .thenCompose(context -> plan(context)
                        .thenApply(found -> Responses.json(
                                200,
                                new StanzaTakeoverPlanBody(
                                        cluster.value(),
                                        found.repositories(),
                                        DestructionBody.of(cluster, found.destroys()),
                                        PlanBody.all(Stream.of(
                                                completed(RestorePlanning.plan(context, command(found)), found)))))));
    }

    /** Refuses the takeover if the primary cannot read a repository. */
    private CompletionStage<StanzaTakeoverPlan> plan(DecisionContext context) {
        if (RestorePlanning.decide(context, BACKUP) instanceof Decision.Refused(var refusal)) {
            throw Rejection.of(refusal);
        }
        var state = context.state();
        return planning.gateway()
                .catalog(state.leader().orElseThrow().instance(), false, Optional.empty())
                .thenApply(catalog -> {
                    var plan = StanzaTakeoverPlan.of(
                            state.settings().sidecars().backups().orElseThrow(),
                            catalog,
                            planning.clock().instant());
                    if (!plan.problems().isEmpty()) {
                        throw Rejection.of(new Refusal.NotReady(
                                state.name(),
                                "its primary cannot read a repository: " + String.join("; ", plan.problems())));
                    }
                    return plan;
                });
    }
}
